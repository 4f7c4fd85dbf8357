#!/bin/sh
# Lets this pod overwrite the upload of backup.automatic although it wasn't kept, for `kubectl exec`.
set -eu
. "${0%/*}/env.sh"
. "${0%/*}/old-upload.sh"
. "${0%/*}/hold-uploads.sh"
resume_uploads
