# The values that this chart changes. `rqchart show values` lists the settings of the database, such as:
# replicas: 5

# The chart's own values. custom.schema.json describes them.
custom:
  greeting: hello
