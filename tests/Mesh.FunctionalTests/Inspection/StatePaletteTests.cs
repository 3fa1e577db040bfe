using System.Text.Json.Nodes;
using Mesh.Tests.Support;

namespace Mesh.FunctionalTests.Inspection;

/// <summary>The <c>state</c> commands of pbm against nodes that are at work with the keys.</summary>
public sealed class StatePaletteTests : IAsyncLifetime
{
    private readonly string _directory = Directory.CreateTempSubdirectory("mesh-state-").FullName;
    private LedgerNodes _nodes = null!;

    public async Task InitializeAsync() => _nodes = await LedgerNodes.StartAsync(2, $"mesh.state.directory = \"{_directory.EscapeForHocon()}\"");

    public async Task DisposeAsync()
    {
        await _nodes.DisposeAsync();
        Directory.Delete(_directory, recursive: true);
    }

    [Fact]
    public async Task WhatAnOperatorImportsIsSeenByTheNextRequest()
    {
        string[] keys = [.. Enumerable.Range(0, 16).Select(number => $"key-{number}")]; // some are each node's
        foreach (var key in keys)
        {
            Assert.Equal(5, await _nodes.Of(key).Add(5));
            Assert.Equal(5, (await _nodes.Of(key).Show()).Cents); // it is in its owner's memory
        }

        var exported = await OutputAsync(0, "state", "export", "ledger");
        using var file = new TemporaryFile(exported.Replace("\"cents\":5", "\"cents\":7", StringComparison.Ordinal));
        Assert.Equal("Imported 16 keys and 0 messages.\n", await OutputAsync(1, "state", "import", file.Path, "--replace"));

        foreach (var key in keys)
        {
            Assert.Equal(7, (await _nodes.Of(key).Show()).Cents);
            Assert.Equal(8, await _nodes.Of(key, node: 1).Add(1));
        }
    }

    [Fact]
    public async Task AParkedMessageTakesEffectWhenItIsTriedAgain()
    {
        using var file = new TemporaryFile("""{"service":"ledger","key":"ben","method":"add","arguments":{"cents":5},"tries":10,"parked":true}""");
        await OutputAsync(0, "state", "import", file.Path);

        var parked = JsonNode.Parse(await OutputAsync(1, "state", "parked", "ledger", "--json"))!;
        Assert.Equal(("ben", "add", 10), ((string?)parked["key"], (string?)parked["method"], (int)parked["tries"]!));
        Assert.Equal(0, (await _nodes.Of("ben").Show()).Cents);

        Assert.Equal("1 message will be retried within seconds.\n", await OutputAsync(1, "state", "retry", $"{parked["number"]}"));

        await Eventually.Async(async () => (await _nodes.Of("ben").Show()).Cents == 5, () => "the message has no effect", Patience);
        Assert.Equal("No message is parked.\n", await OutputAsync(0, "state", "parked"));
    }

    [Fact]
    public async Task KeysAndTextsOfAnyKindGetThroughUnharmed()
    {
        foreach (var text in new[] { "\"'`$(x)\\", "\u001b[2J\r\n\t\0\u2028\u202e", "🍵é𝄞\ufffe", new string('ß', 300_000) })
        {
            var key = text.Replace("\0", "", StringComparison.Ordinal)[..Math.Min(text.Length - 1, 12)];
            await _nodes.Of(key).Add(1, text);

            using var file = new TemporaryFile(await OutputAsync(0, "state", "export", "ledger", key));
            await _nodes.Of(key).Add(1, "other");
            await OutputAsync(1, "state", "import", file.Path, "--replace");

            Assert.Equal(text, (await _nodes.Of(key).Show()).Text);
            Assert.Equal(0, (await ClientRun.Of([_nodes.Addresses[0], "state", "show", "ledger", key])).ExitCode);
            Assert.Equal(text, (string?)JsonNode.Parse(await OutputAsync(0, "state", "show", "ledger", key, "--json"))!["state"]!["text"]);
        }
    }

    [Fact]
    public async Task Pause_ExportedImportedAndRestarted_HoldsMessagesUntilItIsResumed()
    {
        const string Nothing = "Nothing is paused, and no limit is changed.\n";
        await _nodes.Of("ben").Add(1);
        Assert.StartsWith(
            "Paused 'ledger' until it is resumed.\n",
            await OutputAsync(0, "background", "pause", "ledger", "--reason", "audit"),
            StringComparison.Ordinal);
        using var export = new TemporaryFile(await OutputAsync(0, "state", "export", "mesh-background"));
        await OutputAsync(1, "background", "resume", "ledger");
        Assert.Equal(Nothing, await OutputAsync(0, "background", "list"));

        await OutputAsync(1, "state", "import", export.Path, "--replace");
        await Eventually.Async( // the pause is stored, so this command only waits for the nodes
            async () => JsonNode.Parse(await OutputAsync(0, "background", "pause", "ledger", "--json"))!["confirmed"]!.AsArray().Count == 2,
            () => "a node has not confirmed the pause",
            Patience);
        using var message = new TemporaryFile("""{"service":"ledger","key":"anna","method":"add","arguments":{"cents":5}}""");
        await OutputAsync(0, "state", "import", message.Path);
        await _nodes.DisposeAsync();
        await InitializeAsync();

        Assert.Equal(0, (await _nodes.Of("anna").Show()).Cents);
        var pause = Assert.Single(JsonNode.Parse(await OutputAsync(1, "background", "list", "--json"))!["pauses"]!.AsArray())!;
        Assert.Equal(("audit", 1), ((string?)pause["reason"], (int)pause["waiting"]!));
        Assert.Matches("(?s)ledger +paused +resumed +1 +pbm.+UTC:.+audit", await OutputAsync(1, "background", "list"));
        await OutputAsync(1, "background", "resume", "ledger");
        await Eventually.Async(async () => (await _nodes.Of("anna").Show()).Cents == 5, () => "the message has no effect", Patience);
    }

    private async Task<string> OutputAsync(int node, params string[] words)
    {
        var run = await ClientRun.Of([_nodes.Addresses[node], .. words]);
        Assert.Equal((0, ""), (run.ExitCode, run.Error));
        return run.Output;
    }
}
