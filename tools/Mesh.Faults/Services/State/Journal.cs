using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Npgsql;

namespace Mesh.Faults.Services;

/// <summary>Adds each number to its state and to a table, with EF Core, and sends the number to its mirror.</summary>
[MeshService("journal")]
public interface IJournal
{
    /// <summary>Adds a number.</summary>
    ValueTask Add(int number);
}

/// <summary>Adds each number to its state and to a table, with ADO.NET.</summary>
[MeshService("mirror")]
public interface IMirror
{
    /// <summary>Adds a number.</summary>
    ValueTask Add(int number);
}

/// <summary>Registers the services that write the application's tables.</summary>
internal static class JournalServices
{
    /// <summary>The variable with the application's connection string. Without it, a node does not offer these services.</summary>
    internal const string Variable = "FAULTS_TABLES";

    /// <summary>No constraint hides a row that is written twice.</summary>
    internal const string Schema =
        "create schema app; create table app.lines (id uuid primary key, service text not null, key text not null, number int not null)";

    private static string? ConnectionString => Environment.GetEnvironmentVariable(Variable) is { Length: > 0 } value ? value : null;

    internal static IServiceCollection AddJournalDatabase(this IServiceCollection services) => ConnectionString is { } connectionString
        ? services
            .AddSingleton(_ => NpgsqlDataSource.Create(connectionString))
            .AddDbContextPool<JournalDb>(options => options.UseNpgsql(connectionString, npgsql => npgsql.EnableRetryOnFailure()))
        : services;

    internal static void AddTo(MeshBuilder mesh)
    {
        if (ConnectionString is not null)
        {
            mesh.UseDbContext<JournalDb>().AddService<IJournal, Journal>().AddService<IMirror, Mirror>();
        }
    }
}

internal sealed record JournalLine(Guid Id, string Service, string Key, int Number);

internal sealed class JournalDb(DbContextOptions<JournalDb> options) : DbContext(options)
{
    protected override void OnModelCreating(ModelBuilder modelBuilder)
    {
        var line = modelBuilder.Entity<JournalLine>().ToTable("lines", "app");
        line.Property(row => row.Id).HasColumnName("id");
        line.Property(row => row.Service).HasColumnName("service");
        line.Property(row => row.Key).HasColumnName("key");
        line.Property(row => row.Number).HasColumnName("number");
    }
}

internal sealed class Journal(IState<Numbers> state, IMeshDb<JournalDb> db, IMessages messages, MeshKey key) : IJournal
{
    public ValueTask Add(int number)
    {
        state.Value = new Numbers { All = state.Value.All.Add(number) };
        db.Context.Add(new JournalLine(Guid.NewGuid(), "journal", key.Value, number));
        messages.To<IMirror>(key.Value).Send(mirror => mirror.Add(number));
        return default;
    }
}

internal sealed class Mirror(IState<Numbers> state, IMeshTransaction meshTransaction, MeshKey key) : IMirror
{
    public async ValueTask Add(int number)
    {
        state.Value = new Numbers { All = state.Value.All.Add(number) };
        var transaction = (NpgsqlTransaction)await meshTransaction.GetAsync();
        await using var command =
            new NpgsqlCommand("insert into app.lines values ($1, 'mirror', $2, $3)", transaction.Connection, transaction)
            {
                Parameters = { new() { Value = Guid.NewGuid() }, new() { Value = key.Value }, new() { Value = number } },
            };
        await command.ExecuteNonQueryAsync();
    }
}
