using Mesh.EntityFrameworkCore.Tests.Fixtures;
using Mesh.EntityFrameworkCore.Tests.Support;
using Mesh.Storage;
using Mesh.Storage.Postgres;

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
    ];

    [PostgresFact]
    public async Task Operations_OneReplica_NeedTheDocumentedRoundTrips()
    {
        using var proxy = new RoundTripProxy(postgres.Server);
        var database = $"{await postgres.CreateDatabaseAsync()};{proxy.Settings}";
        await using var app = new OfficeFactory(
            development: null, web => web.UseSetting(OfficeApp.Setting, database).UseSetting(OfficeApp.CountsSetting, "true"));
        await app.UseDbAsync(db => db.Database.EnsureCreatedAsync());
        var anna = app.Mesh.Get<IClerk>("anna");
        (string Name, int Expected, Func<string, ValueTask> Run)[] operations =
        [
            ("A change", 1, anna.Note),
            ("A read", 1, ReadAsync),
            ("A call with IMeshDb", 2, app.Mesh.Get<IRecruiter>("rita").Hire),
            ("A row and a message", 4, id => SaveAsync("ben", id)),
            ("A row and a message to a new key", 4, id => SaveAsync(id, id)),
            ("A message between keys", 2, id => anna.Tell("ben", id, 1)),
            ("A message to a new key", 3, id => anna.Tell(id, id, 1)),
            ("Two batches of messages to a new key", 4, id => anna.Tell(id, id, MailboxBatch.FirstLimit + 1)),
            ("A stored event", 3, id => anna.Announce("ben", id)),
            ("A stored event with new keys", 6, id => app.Mesh.Get<IClerk>($"publisher{id}").Announce(id, id)),
            ("A job", 3, async id => await app.Mesh.Get<IErrand>(id).StartAsync(new(id, Limit: null))),
            ("A job under a limit", 6, async id => await app.Mesh.Get<IErrand>(id).StartAsync(new(id, "errands"))),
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

        ValueTask SaveAsync(string receiver, string id) => new(app.UseDbAsync(db =>
        {
            db.Employees.Add(new(0));
            db.Messages().To<IClerk>(receiver).Send(clerk => clerk.Note(id));
            return db.SaveChangesAsync();
        }));
    }

    private static bool IsPeriodic(string sql) => PeriodicStatements.Any(periodic => sql.Contains(periodic, StringComparison.Ordinal));

    private static string Shorten(string sql) => sql[..Math.Min(sql.Length, 100)].ReplaceLineEndings(" ");
}
