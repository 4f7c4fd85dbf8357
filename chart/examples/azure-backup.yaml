# Encrypted nightly backups in Azure Blob Storage
# Create the two Secrets first. Keep the file with the key somewhere else, too: without it, nobody can read the backups.
#   kubectl create secret generic rqdb-azure --from-file=key=account-key.txt
#   openssl rand -hex 32 > backup.key
#   kubectl create secret generic rqdb-backup-key --from-file=key=backup.key
backup:
  scheduled:
    schedule: "0 2 * * *"
    keep: 14
    # Other stores of rclone work like this: https://rclone.org/overview/
    remote:
      type: azureblob
      path: backups/rqlite # the container, and a folder in it
      options: { account: examplestorage }
      secretName: rqdb-azure
    encryption: { secretName: rqdb-backup-key }
