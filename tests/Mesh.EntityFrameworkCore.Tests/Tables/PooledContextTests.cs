using System.Threading.Channels;
using Mesh.EntityFrameworkCore.Tests.Outbox;
using Mesh.EntityFrameworkCore.Tests.Support;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.EntityFrameworkCore.Tests.Tables;

/// <summary>The registration of the guide. One context and one connection serve all uses, in endpoints and in keys.</summary>
public sealed class PooledContextTests(SharedPostgres postgres) : IClassFixture<SharedPostgres>, IAsyncLifetime
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);
    private static readonly Tenant Acme = new("acme");

    private readonly Uses _uses = new();
    private MeshTestCluster _cluster = null!;
    private string _database = null!;

    private enum Place
    {
        Endpoint,
        Key,
    }

    private enum Ending
    {
        Unsaved,
        Uncommitted,
        Committed,
    }

    [MeshService("notes")]
    public interface INotes
    {
        ValueTask Use();
    }

    [PostgresFact]
    public async Task NextUse_AfterAnyEnding_HasNoMessageTransactionOrTenant()
    {
        await StartAsync();
        var cases =
            from first in Enum.GetValues<Place>()
            from ending in Enum.GetValues<Ending>()
            from next in Enum.GetValues<Place>()
            select (first, ending, next);
        foreach (var (first, ending, next) in cases)
        {
            var key = $"{first}-{ending}-{next}";

            var used = await UseAsync(first, Acme, db => WriteAsAcmeAsync(db, key, ending), fails: ending != Ending.Committed);
            var reused = await UseAsync(next, tenant: null, async db =>
            {
                Assert.Empty(db.ChangeTracker.Entries());
                Assert.Null(db.Database.CurrentTransaction);
                Assert.Null(db.TenantName);
                Assert.Equal("", await db.Database
                    .SqlQuery<string>($"""select coalesce(current_setting('app.tenant', true), '') as "Value" """).SingleAsync());
                Write(db, db.Messages(), key, "next");
                await db.SaveChangesAsync();
            });

            Assert.Same(used, reused);
            await ExpectJournalAsync(key, ending == Ending.Committed ? "acme:first next" : "next");
            Assert.Equal(
                ending == Ending.Committed ? 2 : 1,
                await ShopApp.QueryAsync(_database, $"""select count(*) from "Notes" where "Key" = '{key}'"""));
        }

        // Without this, the test would not show that prepared statements survive the reset of a connection.
        await UseAsync(Place.Endpoint, tenant: null, async db => Assert.NotEqual(0, await db.Database
            .SqlQuery<int>($"""select count(*)::int as "Value" from pg_prepared_statements where statement like 'INSERT%'""")
            .SingleAsync()));
    }

    [PostgresFact]
    public async Task QueryFilter_ReadsTheRequestContext_FollowsTheTenantOfEachCall()
    {
        await StartAsync();
        var contexts = new HashSet<NotesDb>();
        var seen = new List<int>();

        foreach (var tenant in new[] { Acme, Acme, new("other"), Acme })
        {
            contexts.Add(await UseAsync(Place.Key, tenant, async db =>
            {
                seen.Add(await db.Notes.CountAsync());
                db.Add(new Note(Guid.NewGuid(), "key", db.TenantName));
            }));
        }

        Assert.Single(contexts);
        Assert.Equal([0, 1, 0, 2], seen);
    }

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await (_cluster?.DisposeAsync() ?? default);

    private static void Write(NotesDb db, IOutgoingMessages messages, string key, string line)
    {
        db.Add(new Note(Guid.NewGuid(), key, db.TenantName));
        messages.To<IJournal>(key).Send(journal => journal.Add(line));
    }

    /// <summary>Leaves as much as possible behind: the transaction is not disposed of, and the tenant is set for the session.</summary>
    private static async Task WriteAsAcmeAsync(NotesDb db, string key, Ending ending)
    {
        await db.Database.OpenConnectionAsync();
        await db.Database.ExecuteSqlAsync($"set app.tenant = 'acme'");
        var transaction = await db.Database.BeginTransactionAsync();
        Write(db, db.TenantName is null ? db.Messages().WithContext(Acme) : db.Messages(), key, "first");
        if (ending != Ending.Unsaved)
        {
            await db.SaveChangesAsync();
        }

        if (ending != Ending.Committed)
        {
            throw new InvalidOperationException("The use fails.");
        }

        await transaction.CommitAsync();
    }

    private async Task StartAsync()
    {
        _database = await postgres.CreateDatabaseAsync();
        _cluster = await MeshTestCluster.StartAsync(
            1,
            TimeProvider.System,
            mesh => mesh.AddContext<Tenant>().UseDbContext<NotesDb>()
                .AddService<INotes, NotesService>().AddService<IJournal, JournalService>(),
            new() { Hocon = ShopApp.InPostgres(_database), Services = AddDatabase });
        await ShopApp.QueryAsync(_database, """create table "Notes" ("Id" uuid primary key, "Key" text not null, "Tenant" text)""");
    }

    private void AddDatabase(IServiceCollection services)
    {
        services.AddDbContextPool<NotesDb>(
            options => options.UseNpgsql($"{_database};Max Auto Prepare=20;Maximum Pool Size=1").UseMeshOutbox());

        // A key replies before it disposes of its scope. The scope disposes of ScopeEnd after it has returned the context to the pool.
        var rent = services.Single(service => service.ServiceType == typeof(NotesDb)).ImplementationFactory!;
        services.AddSingleton(_uses).AddScoped<ScopeEnd>().AddScoped(provider =>
        {
            var end = provider.GetRequiredService<ScopeEnd>();
            return end.Context = (NotesDb)rent(provider);
        });
    }

    /// <summary>Returns the context of the use, when that context is back in its pool.</summary>
    private async Task<NotesDb> UseAsync(Place place, Tenant? tenant, Func<NotesDb, Task> body, bool fails = false)
    {
        while (_uses.Returned.Reader.TryRead(out _))
        {
            // The node has checked the registration at its start.
        }

        _uses.Body = body;
        var failure = await Record.ExceptionAsync(() => place == Place.Key ? CallKeyAsync(tenant) : RunInScopeAsync(body));
        Assert.True(fails == failure is not null, $"{place}: {failure}");
        return await _uses.Returned.Reader.ReadAsync().AsTask().WaitAsync(Patience);
    }

    private async Task CallKeyAsync(Tenant? tenant)
    {
        var mesh = _cluster.Nodes[0].Services.GetRequiredService<IMesh>();
        await (tenant is null ? mesh : mesh.WithContext(tenant)).Get<INotes>("key").Use();
    }

    private async Task RunInScopeAsync(Func<NotesDb, Task> body)
    {
        await using var scope = _cluster.Nodes[0].Services.CreateAsyncScope();
        await body(scope.ServiceProvider.GetRequiredService<NotesDb>());
    }

    private async Task ExpectJournalAsync(string key, string lines)
    {
        var seen = "";
        await Eventually.Async(
            async () => (seen = await _cluster.Get<IJournal>(key).Show()) == lines, () => $"the journal {key} is \"{seen}\"", Patience);
    }

    private sealed record Note(Guid Id, string Key, string? Tenant);

    private sealed class NotesDb(DbContextOptions<NotesDb> options, IMeshContext<Tenant> tenant) : DbContext(options)
    {
        public DbSet<Note> Notes => Set<Note>();

        public string? TenantName => tenant.TryGetValue(out var current) ? current.Name : null;

        protected override void OnModelCreating(ModelBuilder modelBuilder) =>
            modelBuilder.Entity<Note>().HasQueryFilter(note => note.Tenant == TenantName);
    }

    private sealed class Uses
    {
        public Func<NotesDb, Task> Body { get; set; } = null!;

        public Channel<NotesDb> Returned { get; } = Channel.CreateUnbounded<NotesDb>();
    }

    private sealed class ScopeEnd(Uses uses) : IDisposable
    {
        public NotesDb Context { get; set; } = null!;

        public void Dispose() => uses.Returned.Writer.TryWrite(Context);
    }

    private sealed class NotesService(IMeshDb<NotesDb> db, Uses uses) : INotes
    {
        public async ValueTask Use() => await uses.Body(db.Context);
    }
}
