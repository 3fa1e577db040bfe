namespace Mesh.Storage.Postgres;

/// <summary>SQL that keeps the access to Mesh's objects within the access to <c>mesh_state</c>.</summary>
/// <remarks>
/// An operator who has locked a role out of the state expects that to hold after an upgrade. But PostgreSQL gives every new object the
/// default privileges of its schema, and lets every role execute a new function.
/// </remarks>
internal static class PostgresPrivileges
{
    private const string RoleName = "case p.grantee when 0 then 'public' else p.grantee::regrole::text end";

    /// <summary>The objects that were added to existing databases by releases that left the default privileges in place.</summary>
    private const string AddedObjects =
        $"{PostgresSchema.TablesOfVersion3}, mesh_node, {PostgresCollectionSchema.Tables}, mesh_state_view, mesh_entry_view, "
        + $"mesh_track_indexes, mesh_register_index, {PostgresMessageSchema.CommitOrder}, mesh_inbox, mesh_job_end";

    /// <summary>Returns each role that has wider privileges than on <c>mesh_state</c>, and the statements that revoke them.</summary>
    /// <remarks>
    /// The views exist to be granted to roles that cannot read the tables, so a role that has only the views is not listed. A table with
    /// row-level security is protected by its own policies.
    /// </remarks>
    public static string FindWider { get; } = $"""
        with wider as (
          select {RoleName} as who, p.* from {SelectWider(AddedObjects)}
             and not p.has_row_security and p.privilege_type in ('SELECT', 'INSERT', 'UPDATE', 'DELETE', 'EXECUTE')
        ), objects as (
          select who, kind, name, string_agg(distinct lower(privilege_type), ', ') as privileges
            from wider where who in (select who from wider where not is_view) group by who, kind, name
        )
        select who, string_agg(statement, ' ' order by statement) from (
          select who, format('revoke %s on %s %s from %s;', privileges, kind, string_agg(name, ', ' order by name), who) as statement
            from objects group by who, kind, privileges) statements
         group by who order by who limit 10
        """;

    /// <summary>Returns PL/pgSQL that gives new objects the owner of <c>mesh_state</c>.</summary>
    /// <param name="kind"><c>table</c>, <c>view</c> or <c>function</c>.</param>
    /// <param name="names">The names, separated by a comma and a space.</param>
    public static string CopyOwner(string kind, string names) => $"""
        declare target text; begin
          foreach target in array string_to_array('{names}', ', ') loop
            execute format('alter {kind} %s owner to %s', target,
              (select relowner::regrole from pg_class where oid = 'mesh_state'::regclass));
          end loop;
        exception when insufficient_privilege then
          null; -- that role may not create objects in this schema, so they stay with the current role
        end;
        """;

    /// <summary>Returns PL/pgSQL that gives new tables exactly the privileges of <c>mesh_state</c>.</summary>
    public static string CopyToTables(string names) =>
        $"{RevokeWider(names)}\n{Grant("p.privilege_type", names, "'SELECT', 'INSERT', 'UPDATE', 'DELETE', 'TRUNCATE'")}";

    /// <summary>Returns PL/pgSQL that grants a privilege on an object to the roles that have a privilege on <c>mesh_state</c>.</summary>
    public static string GrantToHolders(string privilege, string target, string statePrivilege) =>
        Grant($"'{privilege}'", target, $"'{statePrivilege}'");

    /// <summary>Returns PL/pgSQL that revokes the privileges on new objects that a role does not have on <c>mesh_state</c>.</summary>
    public static string RevokeWider(string names) => ExecuteEach(
        $"select format('revoke %s on %s %s from %s', p.privilege_type, p.kind, p.name, {RoleName})\n  from {SelectWider(names)}");

    private static string Grant(string privilege, string target, string statePrivileges) => ExecuteEach($"""
        select format('grant %s on {target} to %s', {privilege}, {RoleName})
          from pg_class, aclexplode(coalesce(relacl, acldefault('r', relowner))) p
         where oid = 'mesh_state'::regclass and p.privilege_type in ({statePrivileges})
           and {HasOnState("p.privilege_type")}
        """);

    private static string ExecuteEach(string query) => $"""
        declare command text; begin for command in
        {query}
        loop execute command; end loop; end;
        """;

    /// <summary>A <c>from</c> item <c>p</c> with a <c>where</c> clause. Using a sequence or a function counts as inserting.</summary>
    private static string SelectWider(string names) => $"""
        (select 'table' as kind, format('%s.%I', relnamespace::regnamespace, relname) as name, relname as short_name,
                relnamespace as schema, relowner as owner, relkind = 'v' as is_view, relrowsecurity as has_row_security, acl.*
           from pg_class, aclexplode(relacl) acl
          union all
         select 'function', format('%s.%I', pronamespace::regnamespace, proname), proname, pronamespace, proowner, false, false, acl.*
           from pg_proc, aclexplode(coalesce(proacl, acldefault('f', proowner))) acl) p
         where p.short_name = any (string_to_array('{names}', ', ')::name[])
           and p.schema = {PostgresNodes.Schema} and p.grantee <> p.owner
           and not {HasOnState("case when p.privilege_type in ('USAGE', 'EXECUTE') then 'INSERT' else p.privilege_type end")}
        """;

    /// <summary>Whether <c>p.grantee</c> has a privilege on <c>mesh_state</c>, and row-level security lets that role in.</summary>
    private static string HasOnState(string privilege) => $"""
        (select has_table_privilege(p.grantee, s.oid, {privilege}) and (
                  not s.relrowsecurity or pg_has_role(p.grantee, s.relowner, 'usage')
                  or exists (select from pg_roles r where r.oid = p.grantee and r.rolbypassrls)
                  or exists (select from pg_policy, unnest(polroles) as allowed
                              where polrelid = s.oid and polpermissive and (allowed = 0 or pg_has_role(p.grantee, allowed, 'usage'))))
                from pg_class s where s.oid = 'mesh_state'::regclass)
        """;
}
