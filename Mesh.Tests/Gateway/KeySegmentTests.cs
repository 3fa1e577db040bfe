using System.Text;
using CsCheck;
using Mesh.Gateway.Http;
using Mesh.Tests.Support;

namespace Mesh.Tests.Gateway;

public sealed class KeySegmentTests
{
    [Theory]
    [InlineData("a", "a")]
    [InlineData("a%2Fb", "a/b")]
    [InlineData("a%2fb", "a/b")]
    [InlineData("a%252Fb", "a%2Fb")]
    [InlineData("a+b%20c", "a+b c")]
    [InlineData("%C3%A9%F0%9F%98%80", "é😀")]
    [InlineData("...", "...")]
    public void ASegmentIsTheKeyPercentDecoded(string segment, string wanted)
    {
        Assert.True(KeySegment.TryDecode(segment, out var key, out var fault));
        Assert.Null(fault);
        Assert.Equal(wanted, key);
    }

    [Theory]
    [InlineData("", "empty")]
    [InlineData("%", "'%' at character 1")]
    [InlineData("a%2", "'%' at character 2")]
    [InlineData("a%zz", "'%' at character 2")]
    [InlineData("a%+1b", "'%' at character 2")]
    [InlineData("%ff", "not valid UTF-8")]
    [InlineData("%C3", "not valid UTF-8")]
    [InlineData("%ED%A0%80", "not valid UTF-8")]
    [InlineData("%C0%AF", "not valid UTF-8")]
    [InlineData("é", "U+00E9 at character 1")]
    [InlineData("a b", "U+0020 at character 2")]
    public void AnythingElseIsRefusedNamingTheFault(string segment, string detail)
    {
        Assert.False(KeySegment.TryDecode(segment, out _, out var fault));
        Assert.Equal((400, "invalid-key"), (fault.Status, fault.Reason));
        Assert.Contains(detail, fault.Detail, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(1024, true)]
    [InlineData(1025, false)]
    [InlineData(8000, false)]
    public void AKeyHasAtMost1024Bytes(int bytes, bool taken)
    {
        var segment = $"%41{new string('a', bytes - 1)}";

        Assert.Equal(taken, KeySegment.TryDecode(segment, out _, out var fault));

        var wanted = taken ? null : $"The key has {bytes} bytes; it must be 1 to 1024 bytes of UTF-8.";
        Assert.Equal(wanted, fault?.Detail);
    }

    [Fact]
    public void EveryKeyThatIsEscapedComesBack() => Gen.String[1, 200].Seeded().Sample(text =>
    {
        var wanted = Encoding.UTF8.GetString(Encoding.UTF8.GetBytes(text)); // lone surrogates are not valid UTF-8
        return KeySegment.TryDecode(Uri.EscapeDataString(wanted), out var key, out _) && key == wanted;
    });

    [Fact]
    public void RandomSegmentsNeverThrow() => Gen.String.Seeded().Sample(
        segment => KeySegment.TryDecode(segment, out var key, out var fault) == (fault is null && key is not null));
}
