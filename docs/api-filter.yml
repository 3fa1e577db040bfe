# The Razor compiler makes the dashboard's components public. They are not part of the API.
apiRules:
- exclude:
    uidRegex: ^Mesh\.Gateway\.Dashboard
