using Mesh.Storage.Migration;
using Mesh.Storage.Tests.Support;
using static Mesh.Storage.Tests.Migration.LegacySamples;

namespace Mesh.Storage.Tests.Migration;

/// <summary>The upgrade of a store in which Mesh 1.9 has left work in every state.</summary>
public abstract class ConversionContract : IAsyncLifetime
{
    /// <summary>The samples repeat with other keys, so that each step needs several batches.</summary>
    private const int Copies = 30;

    private const int NumbersPerCopy = 100;
    private const string Tax = """{"tax":{"due":"2030-01-01T00:00:00Z","method":"pay","arguments":{"a":"\u0000"}}}""";

    /// <summary>Each old row, with what it becomes; null if it is dropped. The numbers begin at 11.</summary>
    private static readonly (LegacyRow Old, string? Expected)[] Samples =
    [
        (Row("pay", """{"$error":{"summary":"x"},"a":"\u0000ä"}""") with { Tries = 2, Due = Time(Future), IsParked = true },
            """Message Retrying pay {"a":"\u0000ä"} due=2099 failures=2 error={"summary":"x"}"""),
        (Message() with { Tries = -100 }, """Message Queued pay {"n":1} crashes=1"""),
        (Row("v2:pay", """{"$mesh":{"context":{"optional":{"a":1}}},"n":2}"""), """Message Queued pay {"n":2} {"context":{"optional":{"a":1}}}"""),
        (Message("parked") with { Tries = 20, IsParked = true }, """Message Failed pay {"n":1} failures=20"""),
        (Message("refused") with { Tries = 100, IsParked = true }, """Message Failed pay {"n":1} failures=1 refused"""),
        (Delayed(name: null), """Message Scheduled pay {"n":1} for=2099 due=2099"""),
        (Delayed("rent"), """Message New pay {"n":1} name=rent for=2099 due=2099"""),
        (Cancellation("start", ",\"deletedIn\":4"), """Cancellation New CancelMessage {} {"cancels":"ID"}"""),
        (Message(Generated) with { Tries = -100, Due = Time(Future), IsParked = true }, """Job Queued pay {"n":1} crashes=1"""),
        (Job(key: "twice"), null),
        (Job(Future, "twice") with { Due = Time(Future), IsParked = true }, """Job Scheduled sync {"n":1} for=2099 due=2099"""),
        (Job(Future, "fresh"), """Job Scheduled sync {"n":1} for=2099 due=2099"""),
        (Job(key: "again"), """Job Queued sync {"n":1}"""),
        (Cancellation("$job", key: "again"), null),
        (Cancellation("$all", key: "again"), "Cancellation New DeleteKey {}"),
        (Job(key: "again"), """Job New sync {"n":1}"""),
    ];

    private protected ConversionContract(TestDatabase database) => Beside = database;

    private protected TestDatabase Beside { get; }

    public async Task InitializeAsync()
    {
        await Beside.PrepareAsync();
        await CreateTablesOf1XAsync();
        var copies = Enumerable.Range(0, Copies).Select(copy => (Prefix: $"{copy}/", First: copy * NumbersPerCopy)).ToArray();
        var rows = copies.SelectMany(copy => Samples.Select((sample, index) =>
            $"({copy.First + 11 + index}, {Quote(Id(copy.First + 11 + index))}, 'shop', '{copy.Prefix}{sample.Old.Key.Key}', '{sample.Old.Method}', "
            + $"'{Text(sample.Old.Body)!.Replace("\"deletedIn\":4", $"\"deletedIn\":{copy.First + 4}", StringComparison.Ordinal)}', "
            + $"{sample.Old.Tries}, {Quote(sample.Old.Due)}, {sample.Old.IsParked})"));
        var keys = copies.Select(copy =>
            $"('shop', '{copy.Prefix}anna', 0, 7, '{{{Reminder("start", Delayed("start"), copy.First + 4)},"
            + $"{Reminder("$x", Delayed(name: null), copy.First + 3)},{Tax[1..]}', {Quote(Time(Past))})");
        await InsertRowsAsync("seq, id, service, key, method, body, tries, due, parked", string.Join(",\n", rows));
        await Beside.QueryAsync($"insert into mesh_state (service, key, claim, version, reminders, wake) values {string.Join(",\n", keys)}");
    }

    public async Task DisposeAsync() => await Beside.DisposeAsync();

    [StoreFact]
    public async Task Open_SeveralNodesTogether_ConvertEachRowOnce()
    {
        await UpgradeTablesAsync();

        await Task.WhenAll(Enumerable.Range(0, 3).Select(_ => Task.Run(async () => await (await OpenAsync()).DisposeAsync())));

        await AssertConvertedAsync();
    }

    [StoreFact]
    public async Task Open_NumberOfADelayedMessageIsTaken_GivesItANewNumber()
    {
        await InsertRowsAsync("seq, service, key, method, body", "(3, 'other', 'ben', 'pay', '{}')");

        await using var store = await OpenAsync();

        var rows = await store.Archive.ExportAsync("shop", "0/anna", long.MaxValue, default).OfType<MessageItem>().ToListAsync();
        Assert.True(Assert.Single(rows, row => row.Message.Id == Id(3)).Message.Seq > (Copies - 1) * NumbersPerCopy);
    }

    /// <summary>A kill rolls back the open batch. A trigger does the same, at a write that the seed chooses.</summary>
    [StoreFact]
    public async Task Open_InterruptedAtRandomWrites_ContinuesWithTheSameResult()
    {
        const int Seed = 132;
        var random = new Random(Seed);
        await UpgradeTablesAsync();
        (string Event, string Condition)[] kills =
        [
            .. Pick(4).Select(copy => ("update on mesh_message", $"new.seq = {(copy * NumbersPerCopy) + 11 + random.Next(Samples.Length)}")),
            .. Pick(1).Select(copy => ("insert on mesh_message", $"new.key = '{copy}/anna'")),
            ("update on mesh_state", "new.key = '9/anna'"), // the last key
            .. Pick(2).Select(copy => ("delete on mesh_message", $"old.key = '{copy}/twice'")),
            ("update on mesh_schema", "new.conversion is null"),
        ];

        foreach (var (triggerEvent, condition) in kills)
        {
            await using (await FailWritesAsync(triggerEvent, condition))
            {
                await using var database = Connect(mustExist: false);
                var exception = await Assert.ThrowsAnyAsync<Exception>(() => database.OpenAsync(default));
                Assert.Contains("killed", exception.Message, StringComparison.Ordinal);
            }

            await Assert.ThrowsAsync<UpgradePendingException>(() => StateStore.OpenAsync(Connect(mustExist: true), new(), default));
        }

        await AssertConvertedAsync();

        IEnumerable<int> Pick(int count) => Enumerable.Range(0, count).Select(_ => random.Next(Copies)).Order().ToArray();
    }

    [StoreFact]
    public async Task Run_AttemptTimesOut_ReportsItsProgress()
    {
        await UpgradeTablesAsync();
        List<string> reports = [];

        while (await Record.ExceptionAsync(() => ConvertAsync(new(canceled: true))) is { } exception)
        {
            reports.Add(Assert.IsType<DatabaseException>(exception).Message);
        }

        Assert.EndsWith($"Step 1 of 3 has converted 8 of {Copies * Samples.Length} messages and jobs", reports[0], StringComparison.Ordinal);
        Assert.Contains(reports, report => report.Contains($"Step 2 of 3 has converted the delayed messages of {Copies} keys", StringComparison.Ordinal));
        await AssertConvertedAsync();
    }

    private protected abstract Task CreateTablesOf1XAsync();

    /// <summary>Inserts rows with their numbers into <c>mesh_message</c>.</summary>
    private protected abstract Task InsertRowsAsync(string columns, string values);

    /// <summary>Runs the steps of the schema, but converts no row.</summary>
    private protected abstract Task UpgradeTablesAsync();

    private protected abstract Task ConvertAsync(CancellationToken cancellationToken);

    /// <summary>Makes writes fail with the message "killed", until the result is disposed of.</summary>
    private protected abstract Task<IAsyncDisposable> FailWritesAsync(string triggerEvent, string condition);

    private protected abstract string Quote(Guid id);

    private protected abstract string Quote(DateTimeOffset? time);

    private protected abstract IStateDatabase Connect(bool mustExist);

    private protected Task<StateStore> OpenAsync() => StateStore.OpenAsync(Connect(mustExist: false), new(), default);

    private protected async Task AssertConvertedAsync()
    {
        await using var store = await OpenAsync();
        var items = await store.Archive.ExportAsync(null, null, long.MaxValue, default).ToListAsync();
        var expected = Enumerable.Range(0, Copies).Select(copy => copy * NumbersPerCopy).SelectMany(first => Samples
            .Select((sample, index) => (Seq: first + 11 + index, Text: sample.Expected?.Replace("ID", $"{Id(first + 4)}", StringComparison.Ordinal)))
            .Where(row => row.Text is not null)
            .Prepend((Seq: first + 4, Text: $$"""Message Scheduled pay {"n":1} name=start for=2099 due=2099 {"sentAs":{{first + 4}}}"""))
            .Prepend((Seq: first + 3, Text: $$"""Message Scheduled pay {"n":1} for=2099 due=2099 {"sentAs":{{first + 3}}}""")));

        Assert.Equal(
            expected.Select(row => $"{row.Seq} {Id(row.Seq)} {row.Text}"),
            items.OfType<MessageItem>().Select(item => $"{item.Message.Seq} {item.Message.Id} {Describe(item.Message)}"));
        Assert.Equal(
            Enumerable.Repeat($"7 {Tax} 2030", Copies),
            items.OfType<KeyItem>().Where(item => item.Stored.Version > 0)
                .Select(item => $"{item.Stored.Version} {Text(item.Stored.Reminders)} {item.Stored.Wake:yyyy}"));
    }

    private protected sealed class Cleanup(TestDatabase database, string sql) : IAsyncDisposable
    {
        public async ValueTask DisposeAsync() => await database.QueryAsync(sql);
    }
}
