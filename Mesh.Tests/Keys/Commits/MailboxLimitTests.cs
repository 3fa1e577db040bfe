using System.Text;
using Mesh.Storage;
using Mesh.Tests.Background;
using Mesh.Tests.Support;

namespace Mesh.Tests.Keys;

/// <summary>What happens to those who send to a key for which too many messages wait.</summary>
public sealed class MailboxLimitTests : IAsyncLifetime
{
    private const int UntilCounted = 200; // one message of 64 has its mailbox counted

    private MailRig _rig = null!;
    private Account _a = null!;

    public async Task InitializeAsync()
    {
        _rig = await MailRig.StartAsync();
        _a = _rig.Activate("a");
    }

    public async Task DisposeAsync() => await _rig.DisposeAsync();

    [Fact]
    public async Task ACallerWhoseRequestSendsToAFullMailboxIsRefusedAndMayComeBack()
    {
        _rig.Database.WaitingMail = 10_000;
        var paid = await PayUntilRefusedAsync();

        Mentions.All(await PayAsync("b"), "Rejected Overloaded", "account/b", "10000 messages");
        Assert.Equal($"\"-{paid}:\"", await _a.Ask("show"));
        Assert.Equal("", await PayAsync("c"));

        _rig.Database.WaitingMail = 9_999;
        _rig.Clock.Advance(TimeSpan.FromSeconds(1));
        Assert.Equal("", await PayAsync("b"));
    }

    [Fact]
    public async Task AFullMailboxIsCountedOnceASecond()
    {
        _rig.Database.WaitingMail = 10_000;
        await PayUntilRefusedAsync();
        var before = _rig.Database.MailCounts;

        for (var time = 0; time < 10; time++)
        {
            Assert.StartsWith("Rejected", await PayAsync("b"), StringComparison.Ordinal);
        }

        Assert.Equal(before, _rig.Database.MailCounts);
    }

    [Fact]
    public async Task AMessageThatSendsToAFullMailboxWaitsUntilThereIsRoom()
    {
        await SendTransferAsync(from: "d", to: "b");
        var d = _rig.Activate("d");
        _rig.Database.WaitingMail = 100_000;
        await PayUntilRefusedAsync();

        Assert.StartsWith("Rejected StoreUnavailable the mailbox of account/b is full: 100000 messages", await d.Look(), StringComparison.Ordinal);
        Assert.Equal("\"0:\"", await d.Ask("show"));

        var transfers = _rig.Transfers;
        _rig.Clock.Advance(TimeSpan.FromSeconds(1));
        await d.Look();
        Assert.Equal(transfers, _rig.Transfers); // the method does not run again while the mailbox is full

        _rig.Database.WaitingMail = 99_999;
        _rig.Clock.Advance(TimeSpan.FromSeconds(1));
        Assert.Equal("", await d.Look());
        Assert.Equal("\"-1:\"", await d.Ask("show"));
    }

    /// <summary>Returns how often it was accepted.</summary>
    private async Task<int> PayUntilRefusedAsync()
    {
        var paid = 0;
        while (await PayAsync("b") == "")
        {
            Assert.True(++paid < UntilCounted);
        }

        return paid;
    }

    private Task<string> PayAsync(string to) => _a.Ask("transfer", $$"""{"to":"{{to}}","cents":1}""");

    private async Task SendTransferAsync(string from, string to)
    {
        var sender = new DurableKey("account", "sender");
        var claimed = await _rig.Store.Store.ClaimAsync(sender, default);
        var transfer = new OutgoingMessage(new("account", from), "transfer", Encoding.UTF8.GetBytes($$"""{"to":"{{to}}","cents":1}"""));
        var commit = new KeyCommit { Before = new(sender, claimed.Claim, claimed.Stored.Version), Sent = [transfer] };
        Assert.Equal(CommitOutcome.Committed, (await _rig.Store.Store.CommitAsync(commit, default)).Outcome);
    }
}
