name: shop
description: An application together with its rqlite database
version: 1.0.0
extends: rqlite
