name: NAME
version: 0.1.0
# All templates and scripts that this folder doesn't have come from the rqchart that renders it.
extends: rqlite
