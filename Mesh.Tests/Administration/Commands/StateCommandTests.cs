using System.Text;
using System.Text.Json.Nodes;
using Mesh.Administration;
using Mesh.Background;
using Mesh.Keys;
using Mesh.Membership;
using Mesh.Routing;
using Mesh.Services;
using Mesh.Storage;
using Mesh.Storage.Sqlite;
using Mesh.Telemetry;
using Mesh.Tests.Background;
using Mesh.Tests.Routing;
using Mesh.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Mesh.Tests.Administration;

/// <summary>Tests the <c>state</c> commands on a store that no running service uses.</summary>
public sealed class StateCommandTests : IAsyncLifetime
{
    private static readonly DateTimeOffset Due = new(2027, 1, 2, 12, 0, 0, TimeSpan.Zero);

    private readonly string _directory = Directory.CreateTempSubdirectory("mesh-state-").FullName;
    private readonly RoutingRig _rig = new();
    private StateStore _store = null!;
    private InspectionNode _node = null!;

    public async Task InitializeAsync()
    {
        var number = 0;
        var options = new StoreOptions { NewClaim = () => ++number, DueClock = new FakeTimeProvider(Due) }; // message IDs contain both
        _store = await StateStore.OpenAsync(new SqliteDatabase(_directory), options, default);
        var node = new NodeContext("node1", TimeProvider.System, NullLogger.Instance);
        var connection = new StoreConnection(new(new SqliteStoreProvider(_directory)), node);
        connection.Use(_store);
        var gate = new StartGate(TestOptions.Of().Requests, node.Clock);
        gate.Open();
        _node = await InspectionNode.StartAsync(services => services
            .AddSingleton(node)
            .AddSingleton(connection)
            .AddSingleton(gate)
            .AddSingleton(new MeshClient(_rig.Router))
            .AddSingleton(new JobCounts(node.Clock))
            .AddSingleton(new ServiceHosts([]))
            .AddSingleton(new TypedServiceSet([]))
            .AddSingleton<SweepTakeovers>()
            .AddSingleton<Func<MeshView>>(() => MeshView.Empty)
            .AddSingleton<Func<INodeQueryClient>>(provider => provider.GetRequiredService<INodeQueryClient>)
            .AddWorkAdministration(classes: []));
    }

    public async Task DisposeAsync()
    {
        await _node.DisposeAsync();
        await _store.DisposeAsync();
        Directory.Delete(_directory, recursive: true);
    }

    [Fact]
    public async Task ShowAndParked_StoredData_PrintTextAndJson()
    {
        await FillAsync();

        foreach (var (name, line) in new[] { ("state-show", "show account anna"), ("state-show-messages", "show account ben -n 1"), ("state-parked", "parked") })
        {
            Golden.Is($"{name}.txt", await OutputAsync(line));
            Golden.Is($"{name}.json", await OutputAsync($"{line} --json"));
        }

        Assert.Equal("No message to cart is parked.\n", await OutputAsync("parked cart"));
        Assert.Equal(new(1, "", "pbm: Nothing is stored for account/nobody.\n"), await RunAsync("show account nobody"));
    }

    [Fact]
    public async Task Export_DeletionOfAKeyWaits_NamesTheJobsThatFollowTheDeletingMessage()
    {
        var key = new DurableKey("account", "ben");
        var (before, after) = (KeyRows.Job() with { Id = Guid.NewGuid() }, KeyRows.Job() with { Id = Guid.NewGuid() });
        StoredMessage[] rows = [before, after, KeyRows.Cancel(CancellationMethods.Key, new() { DeletedIn = 1 })];
        await _store.Archive.ImportAsync([.. rows.Select(row => new MessageItem(key, row))], ImportMode.Add);

        var read = new StateReader(new StringReader(await OutputAsync("export account ben"))).Read().OfType<MessageItem>();

        var imported = read.Select((item, index) => new WorkRow(key, item.Message with { Seq = 100 + index })).ToArray();
        Assert.Equal([before.Id], imported.Where(row => AdmissionRules.Covers(imported[2], row)).Select(row => row.Id));
    }

    [Fact]
    public async Task DropAndRetry_ParkedMessages_DeleteOrRetryThem()
    {
        await FillAsync();

        (await RunAsync("drop 1")).AssertFailed(1, "permanently delete", "deposit {\"cents\":1}", "account/ben", "--yes");
        Assert.Equal("Message 1 to account/ben was deleted.\n", await OutputAsync("drop 1 --yes"));
        Assert.Equal(new(1, "", "pbm: There is no parked message 1.\n"), await RunAsync("drop 1 --yes"));
        Assert.Equal(new(1, "", "pbm: There is no parked message 3.\n"), await RunAsync("retry 3")); // message 3 is waiting
        Assert.Equal(new(1, "", "pbm: No message to cart is parked.\n"), await RunAsync("retry cart"));
        Assert.Equal("1 message will be retried within seconds.\n", await OutputAsync("retry account"));
        Assert.Equal("No message is parked.\n", await OutputAsync("parked"));
    }

    [Theory]
    [InlineData("", 5)]
    [InlineData("--key ben", 3)]
    [InlineData("--prefix ben", 4)]
    [InlineData("--method pay", 4)]
    [InlineData("--key ben --method pay", 2)]
    public async Task DropParked_WithAFilter_CountsFirstAndDeletesOnlyMatches(string filter, int count)
    {
        await ParkAsync([("ben", "pay"), ("ben", "pay"), ("ben", "close"), ("benno", "pay"), ("carl", "pay")]);

        (await RunAsync($"drop account --parked {filter}")).AssertFailed(1, $"delete {count} parked messages to account", "--yes");
        Assert.Equal(count, Lines(await OutputAsync($"parked account {filter} --json")).Count());
        Assert.Equal($"{{\"matched\":{count},\"dropped\":{count}}}\n", await OutputAsync($"drop account --parked {filter} -y --json"));

        Assert.Equal(5 - count, Lines(await OutputAsync("parked --json")).Count());
        (await RunAsync($"retry account {filter}")).AssertFailed(1, "No ", "parked");
    }

    [Fact]
    public async Task ParkedAndRetry_SeveralPages_CoverAllMessages()
    {
        await ParkAsync(Enumerable.Range(0, 1_200).Select(number => ($"k{number % 3}", "pay")));

        Assert.Equal(Enumerable.Range(1, 1_200), Lines(await OutputAsync("parked -n 2000 --json")).Select(line => (int)line["number"]!));
        Mentions.All(await OutputAsync("parked -n 1"), "more messages", "may be older");
        Assert.Equal("{\"retried\":400}\n", await OutputAsync("retry account --key k1 --json"));
        Assert.Equal("{\"retried\":800}\n", await OutputAsync("retry account --json"));
        Assert.Equal("No message is parked.\n", await OutputAsync("parked"));
    }

    [Fact]
    public async Task Backlog_WaitingAndParkedMessages_CountsBoth()
    {
        Assert.Equal("No work is waiting.\n", await OutputAsync("backlog"));
        await FillAsync();

        var account = Lines(await OutputAsync("backlog --json")).Single()["services"]![0]!;

        Assert.Equal((1, 2), ((int)account["waiting"]!["count"]!, (int)account["parked"]!));
        Assert.Matches("WAITING MESSAGES.*\naccount +1 .* 2 ", await OutputAsync("backlog"));
    }

    [Fact]
    public async Task Drop_Key_DeletesStateAndKeepsReminders()
    {
        await FillAsync();

        var (exitCode, _, error) = await RunAsync("drop account anna");
        Assert.Equal(1, exitCode);
        Mentions.All(error, "pbm:", "permanently delete", "state of account/anna, {");
        Assert.Equal("The state of account/anna was deleted.\n", await OutputAsync("drop account anna --yes"));
        Assert.Equal(new(1, "", "pbm: account/anna has no state.\n"), await RunAsync("drop account anna --yes"));
        Assert.Contains("REMINDER", await OutputAsync("show account anna"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Import_ExportedFile_RestoresTheSameData()
    {
        await FillAsync();
        var all = await OutputAsync("export");
        Golden.Is("state-export.txt", all);
        Assert.Equal(all, await OutputAsync("export --json"));
        Assert.Single(Lines(await OutputAsync("export sessions nobody")));
        Assert.Equal(["account", "account", "3"], Lines(await OutputAsync("export account ben")).TakeLast(3).Select(line => $"{line["service"] ?? line["messages"]}"));
        using var file = new TemporaryFile(all);

        Assert.Equal(
            new(1, "", "pbm: The key account/anna already exists in the store. Nothing was imported.\n"), await RunAsync($"import {file.Path}"));
        Assert.Equal("Imported 2 keys and 3 messages.\n", await OutputAsync($"import {file.Path} --replace"));

        Assert.Equal(WithoutVersions(all), WithoutVersions(await OutputAsync("export")));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(5)] // several parts
    public async Task Import_ReplaceWithATruncatedExport_ChangesNothing(int keys)
    {
        await FillAsync();
        var before = await OutputAsync("export");
        var state = new string('x', 1_000_000);
        var names = Enumerable.Range(1, keys - 1).Select(number => $"k{number}").Prepend("anna");
        using var file = new TemporaryFile(
            string.Concat(names.Select(name => $$$"""{"service":"account","key":"{{{name}}}","state":{"text":"{{{state}}}"}}""" + "\n")));

        (await RunAsync($"import {file.Path} --replace")).AssertFailed(2, "incomplete", "Nothing was imported");

        Assert.Equal(before, await OutputAsync("export"));
    }

    [Fact]
    public async Task Import_FileIsNotUtf8_IsRefused()
    {
        using var file = new TemporaryFile("");
        await File.WriteAllTextAsync(file.Path, """{"service":"account","key":"a","state":{"name":"Müller"}}""", System.Text.Encoding.Latin1);

        (await RunAsync($"import {file.Path}")).AssertFailed(2, "Cannot read", "UTF-8");
        Assert.Equal(1, (await RunAsync("show account a")).ExitCode);
    }

    [Fact]
    public async Task Import_LargeFileWithInvalidLastLine_KeepsEarlierParts()
    {
        var state = new string('x', 1_000_000);
        var lines = Enumerable.Range(1, 5).Select(number => $$$"""{"service":"account","key":"k{{{number}}}","state":{"text":"{{{state}}}"}}""");
        using var file = new TemporaryFile(string.Join('\n', [.. lines, """{"service":"account"}"""]));

        var run = await RunAsync($"import {file.Path}");

        Assert.Equal("Imported 3 keys and 0 messages.\n", run.Output);
        Mentions.Each(run.Error.TrimEnd().Split('\n'), ["pbm: Line 3", "missing or invalid \"key\"", "a string"], ["pbm:", "first 3 lines", "processed"]);
        Assert.Equal(1, run.ExitCode);
        Assert.Contains(state, await OutputAsync("export account k3"), StringComparison.Ordinal);
        Assert.Equal(1, (await RunAsync("show account k4")).ExitCode);
    }

    [Fact]
    public async Task Import_FirstPartFails_ReportsThatLaterPartsWereNotSent()
    {
        var state = new string('x', 1_000_000);
        var lines = Enumerable.Range(1, 5).Select(number => $$$"""{"service":"account","key":"k{{{number}}}","state":{"text":"{{{state}}}"}}""");
        using var file = new TemporaryFile(string.Join('\n', ["""{"service":"account"}""", .. lines]));

        var run = await RunAsync($"import {file.Path}");

        Mentions.Each(run.Error.TrimEnd().Split('\n'), ["pbm: Line 1"], ["pbm:", "after line 4", "not sent"]);
    }

    [Theory]
    [InlineData("show account", 2, "KEY is missing: the key")]
    [InlineData("show account anna -n 0", 1, "-n is \"0\"", "1 to 1000")]
    [InlineData("drop one", 1, "WHAT is \"one\"", "message number", "KEY")]
    [InlineData("drop account anna --parked -y", 1, "--parked needs", "--key")]
    [InlineData("drop account anna --method pay -y", 1, "--key, --prefix and --method need --parked")]
    [InlineData("retry 1 --key anna", 1, "--key", "name of a service")]
    [InlineData("parked --key anna", 1, "--key", "name of a service")]
    [InlineData("retry account --key a --prefix a", 1, "--key and --prefix cannot be combined")]
    [InlineData("export Sessions", 1, "Nothing was exported: no data is stored for", "\"Sessions\"", "echo, sessions")]
    [InlineData("import none.jsonl", 2, "Cannot read", "\"none.jsonl\"", "Could not find file")]
    public async Task Command_InvalidInput_ExplainsTheError(string line, int exitCode, params string[] error)
    {
        var run = await RunAsync(line);

        Assert.Equal((exitCode, ""), (run.ExitCode, run.Output));
        Assert.StartsWith($"pbm: {error[0]}", run.Error, StringComparison.Ordinal);
        Mentions.All(run.Error, error);
    }

    [Fact]
    public async Task Show_NodeWithoutStore_ReportsTheMissingStore()
    {
        await using var other = await InspectionNode.StartAsync();

        (await ClientRun.Of($"{other.Address} state show account anna")).AssertFailed(1, "node1 has no store", "mesh.state");
        Assert.Contains("create table mesh_state", (await ClientRun.Of($"{other.Address} state schema")).Output, StringComparison.Ordinal);
    }

    private static IEnumerable<JsonNode> Lines(string text) => text.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(line => JsonNode.Parse(line)!);

    private static IEnumerable<string> WithoutVersions(string lines) => Lines(lines).Select(line =>
    {
        line.AsObject().Remove("version");
        return line.ToJsonString();
    });

    private async Task FillAsync()
    {
        var anna = new DurableKey("account", "anna");
        var claimed = await _store.ClaimAsync(anna, default);
        await _store.CommitAsync(
            new KeyCommit
            {
                Before = new KeyVersion(anna, claimed.Claim, 0),
                State = Encoding.UTF8.GetBytes("{\"name\":\"Ännä \\\"A\\\" \\u0007\u202e\",\n \"cents\": 1.10, \"orders\":[]}"),
                Reminders = Encoding.UTF8.GetBytes("""{"statement":{"due":"2027-01-02T12:00:00+00:00","method":"sendStatement","arguments":{"copies":2}}}"""),
                Wake = Due,
                Sent = [.. Enumerable.Range(1, 3).Select(cents => new OutgoingMessage(
                    new DurableKey("account", "ben"), "deposit", Encoding.UTF8.GetBytes($"{{\"cents\":{cents}}}")))],
            },
            default);
        foreach (var message in await _store.TakeAsync(new(new("account", "ben"), Limit: 2), default))
        {
            await _store.UpdateAsync(new("account", "ben"), message.Name, new(WorkState.Failed, 20, 0, Due: null), isUrgent: false, default);
        }
    }

    private async Task ParkAsync(IEnumerable<(string Key, string Method)> messages) => await _store.Archive.ImportAsync(
        messages.Select(message => new MessageItem(
            new("account", message.Key), new(0, message.Method, [.. "{}"u8]) { State = WorkState.Failed, Failures = 10 })),
        ImportMode.Add);

    private Task<ClientRun> RunAsync(string line) => ClientRun.Of($"{_node.Address} state {line}");

    private async Task<string> OutputAsync(string line)
    {
        var run = await RunAsync(line);
        Assert.Equal((0, ""), (run.ExitCode, run.Error));
        return run.Output;
    }
}
