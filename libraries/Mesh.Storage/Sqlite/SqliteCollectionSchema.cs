namespace Mesh.Storage.Sqlite;

/// <summary>The tables of collections and indexes. They do not change the schema version.</summary>
internal static class SqliteCollectionSchema
{
    /// <summary>Returns 1 if the tables exist.</summary>
    public const string Exists = "select count(*) from sqlite_schema where name = 'mesh_collection'";

    public const string Create = """
        create table if not exists mesh_collection (            -- the collections that have entries
          id      integer primary key autoincrement,            -- changes when the collection is cleared
          service text not null,
          key     text not null,
          name    text not null,
          size    integer not null,
          unique (service, key, name)
        );
        create table if not exists mesh_entry (
          collection integer not null,
          entry      text not null,
          value      text not null check (json_valid(value)),
          primary key (collection, entry)
        );
        create table if not exists mesh_cleared (id integer primary key); -- collections whose entries are still to be deleted

        create table if not exists mesh_index (
          id            integer primary key autoincrement,
          service       text not null,
          member        text not null,
          encoding      text not null,
          scan_position text default '',                        -- the next key of the initial scan. Null when the scan has ended
          used_at       integer not null,                       -- in ms since 1970
          dropped       integer not null default 0
        );
        create unique index if not exists mesh_index_member on mesh_index (service, member, encoding) where not dropped;
        create table if not exists mesh_index_entry (
          key      text not null,
          index_id integer not null,
          value    blob,
          primary key (key, index_id)
        ) without rowid;
        create index if not exists mesh_index_value on mesh_index_entry (index_id, value, key) where value is not null;
        create table if not exists mesh_index_backlog (         -- keys whose state was changed without a value for the index
          index_id integer not null,
          key      text not null,
          mark     integer not null,
          primary key (index_id, key)
        ) without rowid;
        """;

    /// <summary>
    /// Adds every change of an indexed service to the backlog, whichever release makes it. A writer that knows the index removes the key
    /// again in the same transaction. The triggers are created with the first index, so that other stores do not pay for them.
    /// </summary>
    public const string CreateTriggers = $"""
        create trigger if not exists mesh_index_insert after insert on mesh_state when new.state is not null begin {AddToBacklog} end;
        create trigger if not exists mesh_index_update after update of state on mesh_state
          when new.state is not null and new.state is not old.state begin {AddToBacklog} end;
        create trigger if not exists mesh_index_clear after update of state on mesh_state
          when new.state is null and old.state is not null begin {RemoveKey} end;
        create trigger if not exists mesh_index_delete after delete on mesh_state when old.state is not null begin {RemoveKey} end;
        """;

    /// <summary>Returns 1 if an index may have missed changes, because a trigger is missing.</summary>
    public const string HasUntracked = $"select exists (select 1 from mesh_index where {IsUntracked})";

    /// <summary>Drops the indexes that may have missed changes. The nodes that declare them register and build them again.</summary>
    public const string DropUntracked = $"update mesh_index set dropped = 1 where {IsUntracked}";

    private const string IsUntracked = """
        not dropped and 4 > (
          select count(*) from sqlite_schema
           where type = 'trigger' and name in ('mesh_index_insert', 'mesh_index_update', 'mesh_index_clear', 'mesh_index_delete'))
        """;

    private const string AddToBacklog = """
        insert into mesh_index_backlog select id, new.key, random() from mesh_index where service = new.service and not dropped
            on conflict do update set mark = excluded.mark;
        """;

    private const string RemoveKey = """
        delete from mesh_index_entry where key = old.key and index_id in (select id from mesh_index where service = old.service and not dropped);
        delete from mesh_index_backlog where key = old.key and index_id in (select id from mesh_index where service = old.service and not dropped);
        """;
}
