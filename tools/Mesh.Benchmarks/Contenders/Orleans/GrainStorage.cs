using Orleans.Serialization;
using Orleans.Storage;

namespace Mesh.Benchmarks.Contenders.Orleans;

/// <summary>Where grains keep their state: Orleans's AdoNet storage in PostgreSQL.</summary>
/// <remarks>
/// Orleans reads its statements from the table <c>OrleansQuery</c>, and its package has no script that fills it. These are written for the
/// benchmark: the table has the columns and the index that Orleans documents, and each request is one call of a function, as there.
/// </remarks>
internal static class GrainStorage
{
    internal const string Name = "orders";

    internal const string Description = "Orleans's own serializer, prepared statements, 30 connections for each silo";

    internal const string Tables = """
        create table OrleansQuery (QueryKey varchar(64) primary key, QueryText varchar(8000) not null);

        create table OrleansStorage (
          GrainIdHash integer not null,
          GrainIdN0 bigint not null,
          GrainIdN1 bigint not null,
          GrainTypeHash integer not null,
          GrainTypeString varchar(512) not null,
          GrainIdExtensionString varchar(512),
          ServiceId varchar(150) not null,
          PayloadBinary bytea,
          ModifiedOn timestamp not null,
          Version integer
        );
        create index on OrleansStorage (GrainIdHash, GrainTypeHash);

        create function write_grain(
          id_hash integer, n0 bigint, n1 bigint, type_hash integer, type varchar, extension varchar, service varchar, before integer, payload bytea)
        returns integer language plpgsql as $$
        declare
          after integer;
        begin
          if before is not null then
            update OrleansStorage set PayloadBinary = payload, ModifiedOn = now() at time zone 'utc', Version = Version + 1
             where GrainIdHash = id_hash and GrainTypeHash = type_hash and GrainIdN0 = n0 and GrainIdN1 = n1 and GrainTypeString = type
               and GrainIdExtensionString is not distinct from extension and ServiceId = service and Version = before
            returning Version into after;
          elsif not exists (
            select from OrleansStorage
             where GrainIdHash = id_hash and GrainTypeHash = type_hash and GrainIdN0 = n0 and GrainIdN1 = n1 and GrainTypeString = type
               and GrainIdExtensionString is not distinct from extension and ServiceId = service) then
            insert into OrleansStorage values (id_hash, n0, n1, type_hash, type, extension, service, payload, now() at time zone 'utc', 1);
            after := 1;
          end if;
          return coalesce(after, before);
        end $$;

        insert into OrleansQuery values
          ('WriteToStorageKey', 'select write_grain(@GrainIdHash, @GrainIdN0, @GrainIdN1, @GrainTypeHash, @GrainTypeString,
             @GrainIdExtensionString, @ServiceId, @GrainStateVersion, @PayloadBinary) as NewGrainStateVersion'),
          ('ReadFromStorageKey', 'select PayloadBinary, Version from OrleansStorage
             where GrainIdHash = @GrainIdHash and GrainTypeHash = @GrainTypeHash and GrainIdN0 = @GrainIdN0 and GrainIdN1 = @GrainIdN1
               and GrainTypeString = @GrainTypeString and GrainIdExtensionString is not distinct from @GrainIdExtensionString
               and ServiceId = @ServiceId'),
          ('ClearStorageKey', 'select 1');
        """;

    /// <summary>Lets a silo use it.</summary>
    internal static void Add(ISiloBuilder silo, string connectionString) => silo.AddAdoNetGrainStorage(
        Name,
        builder => builder.Configure<Serializer>((options, serializer) =>
        {
            options.Invariant = "Npgsql";
            options.ConnectionString = $"{connectionString};Maximum Pool Size=30;Max Auto Prepare=10;Auto Prepare Min Usages=2;No Reset On Close=true";
            options.GrainStorageSerializer = new OrleansGrainStorageSerializer(serializer);
        }));
}
