using Mesh.Services;

namespace Mesh.Tests.Keys;

/// <summary>A key whose owner was paused with its clock, while another node has changed the key. Only the voters can tell the owner.</summary>
public sealed class PausedOwnerTests
{
    [Fact]
    public async Task AMethodThatOnlyReadsGetsWhatTheOtherNodeHasStored()
    {
        await using var rig = await DurableRig.StartAsync();
        var owner = rig.Activate<Total>(serve: (host, activation) => new PausedKey(host, activation));
        Assert.Equal("1", await owner.Ask("add"));
        Assert.Equal("2", await rig.Activate<Total>().Ask("add"));

        Assert.Equal("2", await owner.Ask("count"));
    }

    [Fact]
    public async Task ARequestThatHasChangedNothingDoesNotAnswerWithOldState()
    {
        await using var rig = await DurableRig.StartAsync();
        var owner = rig.Activate<Total>(serve: (host, activation) => new PausedKey(host, activation));
        Assert.Equal("1", await owner.Ask("add"));
        Assert.Equal("2", await rig.Activate<Total>().Ask("add"));

        Assert.StartsWith("Unknown StoreUnavailable", await owner.Ask("look"), StringComparison.Ordinal);
        Assert.Equal("2", await owner.Ask("look"));
    }

    /// <summary>Each time that voters are asked, they say that others may have served the key.</summary>
    private sealed class PausedKey(KeyedHost host, Activation activation) : ServedKey(host, activation)
    {
        private long _epoch;

        public override long? Epoch => _epoch;

        public override bool NeedsConfirmation => true;

        public override ValueTask<bool> ConfirmAsync()
        {
            _epoch++;
            return new(true);
        }
    }
}
