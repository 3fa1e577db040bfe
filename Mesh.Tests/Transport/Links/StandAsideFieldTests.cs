using Mesh.Membership;
using Mesh.Primitives;
using Mesh.Transport;

namespace Mesh.Tests.Transport;

public sealed class StandAsideFieldTests
{
    [Theory]
    [InlineData(true, 0)]
    [InlineData(false, StandAsideReport.MaxKeys)]
    public void Read_AfterTheFieldsOfOlderReleases_ReturnsTheReport(bool standsAside, int keys)
    {
        var written = CreateReport(standsAside, keys);

        var read = WriteAndRead(written)!;

        Assert.Equal(standsAside, read.StandsAside);
        Assert.Equal(written.RunningMail.ToArray(), read.RunningMail.ToArray());
    }

    [Fact]
    public void Read_TooManyKeys_Throws() =>
        Assert.Throws<WireProtocolException>(() => WriteAndRead(CreateReport(standsAside: true, StandAsideReport.MaxKeys + 1)));

    private static StandAsideReport CreateReport(bool standsAside, int keys) => new(standsAside, [.. Enumerable.Range(0, keys).Select(key => (ulong)key)]);

    private static StandAsideReport? WriteAndRead(StandAsideReport report)
    {
        var space = new byte[StandAsideField.GetPongSize(report)];
        Assert.Equal(space.Length, StandAsideField.WritePong((7, report), space));
        var entry = new EntryReader(space.AsSpan(1));
        Assert.Equal((TimeSpan.FromMicroseconds(7), false), PingEntry.ReadPong(ref entry));
        Assert.Empty(PingEntry.ReadSilent(ref entry));
        Assert.NotNull(PingEntry.ReadGrant(ref entry));
        return StandAsideField.Read(ref entry);
    }
}
