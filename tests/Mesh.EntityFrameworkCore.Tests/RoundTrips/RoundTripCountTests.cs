using Mesh.EntityFrameworkCore.Tests.Fixtures;
using Mesh.EntityFrameworkCore.Tests.Support;
using Mesh.Storage;
using Mesh.Storage.Postgres;
using Microsoft.EntityFrameworkCore;

namespace Mesh.EntityFrameworkCore.Tests.RoundTrips;

/// <summary>Counts the round trips between one replica and PostgreSQL, for one operation at a time.</summary>
/// <remarks>
/// An operation's count is that of its cheapest run. A new connection, a sweep or a slow machine can only add round trips to a run, and a
/// round trip that the code adds is in every run.
/// </remarks>
public sealed class RoundTripCountTests(SharedPostgres postgres) : IClassFixture<SharedPostgres>
{
    private const int MinRuns = 5, MaxRuns = 100;

    private static readonly string[] PeriodicStatements =
    [
        "mesh_node", PostgresStatements.Check, PostgresMailboxes.FindServicesWithMail, PostgresMailboxes.FindServicesWithDueWork,
        PostgresMailboxes.FindMail, PostgresMailboxes.FindDue, PostgresMailboxes.FindMailWithoutJobs, PostgresMailboxes.FindDueWithoutJobs,
        PostgresJobs.FindFree,
    ];

    [PostgresFact]
    public async Task Operations_OneReplica_NeedTheDocumentedRoundTrips()
    {
        using var proxy = new RoundTripProxy(postgres.Server);
        var database = $"{await postgres.CreateDatabaseAsync()};{proxy.Settings}";
        await using var app = new OfficeFactory(
            development: null, web => web.UseSetting(OfficeApp.Setting, database).UseSetting(OfficeApp.CountsSetting, "true"));
        await app.UseDbAsync(db => db.Database.EnsureCreatedAsync());
        await SaveAsync(db => db.Add(new Badge(1, "")));
        var anna = app.Mesh.Get<IClerk>("anna");
        (string Name, int Expected, Func<string, ValueTask> Run)[] operations =
        [
            ("A change", 1, anna.Note),
            ("A read", 1, ReadAsync),
            ("A call with IMeshDb", 2, app.Mesh.Get<IRecruiter>("rita").Hire),
            ("A row and a message", 2, id => SaveAsync(Insert, Send("ben", id))),
            ("A row and a message to a new key", 3, id => SaveAsync(Insert, Send(id, id))),
            ("A row and a job", 2, id => SaveAsync(Insert, db => db.Messages().Enqueue<ICourier>(courier => courier.Deliver(id)))),
            ("A row and a job with a chosen ID", 6, id => SaveAsync(Insert, db => db.Messages().Job<ICourier>(id).Enqueue(job => job.Deliver(id)))),
            ("A message alone", 2, id => SaveAsync(Send("ben", id))),
            ("A row and two messages", 3, id => SaveAsync(Insert, Send("ben", "first"), Send("ben", id))),
            ("Two rows and a message", 4, id => SaveAsync(Insert, Insert, Send("ben", id))),
            ("An update and a message", 4, id => SaveAsync(db => db.Entry(new Badge(1, id)).State = EntityState.Modified, Send("ben", id))),
            ("A message between keys", 2, id => anna.Tell("ben", id, 1)),
            ("A message to a new key", 3, id => anna.Tell(id, id, 1)),
            ("Two batches of messages to a new key", 4, id => anna.Tell(id, id, MailboxBatch.FirstLimit + 1)),
            ("A stored event", 3, id => anna.Announce("ben", id)),
            ("A stored event with new keys", 6, id => app.Mesh.Get<IClerk>($"publisher{id}").Announce(id, id)),
            ("A workflow", 3, async id => await app.Mesh.Get<IErrand>(id).StartAsync(new(id, Limit: null))),
            ("A workflow under a limit", 6, async id => await app.Mesh.Get<IErrand>(id).StartAsync(new(id, "errands"))),
        ];

        var errors = new List<string>();
        foreach (var (name, expected, run) in operations)
        {
            var cheapest = await RecordAsync(run);
            for (var runs = 1; runs < (cheapest.Length > expected ? MaxRuns : MinRuns); runs++)
            {
                var trips = await RecordAsync(run);
                cheapest = trips.Length < cheapest.Length ? trips : cheapest;
            }

            if (cheapest.Length != expected)
            {
                errors.Add($"{name} took {cheapest.Length} round trips instead of {expected}:\n{string.Join('\n', cheapest)}");
            }
        }

        Assert.True(errors.Count == 0, string.Join('\n', errors));

        async Task<string[]> RecordAsync(Func<string, ValueTask> run)
        {
            var id = $"{Guid.NewGuid():N}";
            proxy.RoundTrips.Clear();
            await run(id);
            await app.Effects.WaitForAsync(id);
            await app.Services.WaitForMeshIdleAsync();
            return [.. proxy.RoundTrips.Where(trip => !trip.Any(IsPeriodic)).Select(trip => string.Join(" | ", trip.Select(Shorten)))];
        }

        async ValueTask ReadAsync(string id)
        {
            await anna.Count();
            app.Effects.All.Enqueue(id);
        }

        ValueTask SaveAsync(params Action<OfficeDb>[] changes) => new(app.UseDbAsync(db =>
        {
            Array.ForEach(changes, change => change(db));
            return db.SaveChangesAsync();
        }));

        static void Insert(OfficeDb db) => db.Employees.Add(new(0));

        static Action<OfficeDb> Send(string receiver, string id) => db => db.Messages().To<IClerk>(receiver).Send(clerk => clerk.Note(id));
    }

    private static bool IsPeriodic(string sql) => PeriodicStatements.Any(periodic => sql.Contains(periodic, StringComparison.Ordinal));

    private static string Shorten(string sql) => sql[..Math.Min(sql.Length, 100)].ReplaceLineEndings(" ");
}
