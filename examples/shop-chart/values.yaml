# Create this Secret first: rqchart users shop=execute,query,status --secret shop-users -n NAMESPACE -o - | kubectl create -f -
auth:
  existingSecret: shop-users

custom:
  # A stand-in for your application: it counts the tables of the database every ten seconds.
  image: rqlite/rqlite:10.2.7
  command:
    - sh
    - -c
    - |
      login=$(printf %s "$RQLITE_USER:$RQLITE_PASSWORD" | base64 | tr -d '\n')
      while :; do
        wget -q -O - --header "Authorization: Basic $login" "$RQLITE_URL/db/query?q=SELECT+count(*)+FROM+sqlite_schema"
        echo
        sleep 10
      done
  replicas: 1
  user: shop
