using System.Text;
using Mesh.Configuration;
using Mesh.Tests.Support;
using Mesh.Upstreams;

namespace Mesh.Tests.Upstreams;

public sealed class ChangeReaderTests
{
    private static readonly ChangeReader Reader = new(MeshConfig.Reference(_ => null));

    public static TheoryData<byte[], string> Bodies => new()
    {
        { [.. "{\"key\":\""u8, 0xC3, 0x28, .. "\"}"u8], "a string is not valid Unicode" },
        { [.. "{\""u8, 0xFF, .. "\":1}"u8], "a string is not valid Unicode" },
        { [.. "{\"hosts\":[\""u8, 0x80, .. "\"]}"u8], "a string is not valid Unicode" },
        { Encoding.UTF8.GetBytes("{\"key\":\"\\ud800\"}"), "a string is not valid Unicode" },
        { Encoding.UTF8.GetBytes("{\"\":t\0"), "'t?' is an invalid JSON literal" },
    };

    [Theory]
    [MemberData(nameof(Bodies))]
    public void ABodyThatCanNotBeReadIsAFaultInPlainWords(byte[] body, string wanted)
    {
        var fault = Assert.Single(Reader.ReadUpstream("orders", body, UpstreamView.Empty).Faults);

        Assert.StartsWith("The request body is not valid JSON: ", fault, StringComparison.Ordinal);
        Assert.Contains(wanted, fault, StringComparison.Ordinal);
        Assert.DoesNotContain(fault, char.IsControl);
    }

    [Fact]
    public void AKeyOfAnyLengthIsUnknown()
    {
        var key = new string('k', 60_000);

        var fault = Assert.Single(Reader.ReadUpstream("orders", Encoding.UTF8.GetBytes($"{{\"{key}\":1}}"), UpstreamView.Empty).Faults);

        Mentions.All(fault, $"mesh.upstreams.orders.{key} is unknown", "reference.conf.");
    }
}
