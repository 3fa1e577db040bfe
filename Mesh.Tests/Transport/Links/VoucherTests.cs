using Mesh.Membership;
using Mesh.Primitives;
using Mesh.Tests.Membership;
using Mesh.Tests.Support;
using Mesh.Transport;

namespace Mesh.Tests.Transport;

/// <summary>Whose requests need no answer of other voters before they are answered from memory.</summary>
public sealed class VoucherTests
{
    private static readonly NodeIdentity Sender = new("node2", 3);

    [Theory]
    [InlineData(3, 5001, true)] // this node and the sender are two of three
    [InlineData(5, 5001, false)]
    [InlineData(3, 6000, false)] // this node is no voter
    [InlineData(1, 6000, true)]
    public void ASenderCountsIfItIsAMajorityWithThisNode(int voters, int port, bool counts)
    {
        var options = TestOptions.Of(VoterSeeds.Hocon(voters, port));
        var lease = new Lease(Quorum.Of(options.Node), options.Lease);
        var voucher = new Voucher(lease);
        Assert.False(voucher.Counts);

        voucher.Learn(new(Sender, 1), list: 0);
        Assert.False(voucher.Counts); // its answer to a ping has not come yet

        var index = voters == 1 ? 0 : 1;
        lease.Granted(index, TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(1), new(Sender, 1));
        Assert.Equal(counts, voucher.Counts);

        lease.Granted(index, TimeSpan.FromSeconds(2), TimeSpan.FromSeconds(2), new(Sender, 2));
        Assert.False(voucher.Counts); // others may rely on a silence since what it has reported

        voucher.Learn(new(Sender, 2), list: 0);
        Assert.Equal(counts, voucher.Counts);
    }
}
