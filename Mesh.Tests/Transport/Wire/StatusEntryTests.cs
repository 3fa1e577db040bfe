using Mesh.FailureDetection;
using Mesh.Primitives;
using Mesh.Transport;

namespace Mesh.Tests.Transport;

public sealed class StatusEntryTests
{
    [Theory]
    [InlineData(0)]
    [InlineData(ReplicaStatus.MaxHeldKeys)]
    public void Read_WrittenEntry_ReturnsEachField(int keys)
    {
        var status = CreateStatus(ReplicaProblem.StoreLost, keys) with
        {
            Number = 3,
            Problems = ReplicaProblem.StoreLost | ReplicaProblem.Draining,
            Symptoms = ReplicaProblem.PortUnreachable,
            Unreached = [7, 8],
            IsCutOff = true,
        };

        var read = WriteAndRead(new StatusEntry(status, Seen: 9, Reach.CutOff));

        Assert.Equal((3UL, 9UL, Reach.CutOff), (read.Status.Number, read.Seen, read.ReachOfReceiver));
        Assert.True(read.Status.HasSameContent(status));
    }

    [Fact]
    public void Read_TooManyKeys_Throws()
    {
        var status = CreateStatus(ReplicaProblem.None, ReplicaStatus.MaxHeldKeys + 1);

        Assert.Throws<WireProtocolException>(() => WriteAndRead(new StatusEntry(status, Seen: 0, Reach.Reached)));
    }

    private static ReplicaStatus CreateStatus(ReplicaProblem cause, int keys) =>
        new() { AsideBecause = cause, HeldKeys = [.. Enumerable.Range(0, keys).Select(key => (ulong)key)] };

    private static StatusEntry WriteAndRead(StatusEntry written)
    {
        var space = new byte[written.Size];
        Assert.Equal(space.Length, StatusEntry.Write(written, space));
        var entry = new EntryReader(space.AsSpan(1));
        return StatusEntry.Read(ref entry);
    }
}
