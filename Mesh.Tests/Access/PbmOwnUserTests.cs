using System.Net;
using Mesh.Identity;
using Mesh.Inspection.Protocol;
using Mesh.Tests.Support;

namespace Mesh.Tests.Access;

/// <summary>Without a token, a node admits only a client that can read a file of the node's user.</summary>
public sealed class PbmOwnUserTests
{
    [Fact]
    public async Task Pbm_SameUser_NeedsNoStep()
    {
        await using var node = await InspectionNode.StartAsync();

        Assert.Equal(0, (await ClientRun.Of($"{node.Address} actor system")).ExitCode);
    }

    [Theory]
    [InlineData("none")]
    [InlineData("guess")]
    [InlineData("other port")]
    public async Task Hello_WithoutTheProof_IsRefusedAndLeavesNoFile(string kind)
    {
        await using var node = await InspectionNode.StartAsync();
        using var client = await node.ConnectAsync();
        await client.SendAsync(RawClient.Greeting);
        var secretId = (await client.ReceiveAsync<HelloRefused>()).SecretId!.Value;
        var path = LocalSecret.GetPath(secretId);
        if (!OperatingSystem.IsWindows())
        {
            Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(path));
        }

        var proof = kind switch
        {
            "guess" => AccessToken.New(),
            "other port" => LocalSecret.TryProve(secretId, new IPEndPoint(IPAddress.Loopback, 1)),
            _ => null,
        };
        await client.SendAsync(RawClient.Greeting with { Token = proof });

        var refusal = await client.ReceiveAsync<HelloRefused>();
        Mentions.All(refusal.Reason, "its own operating-system user", "pbm token");
        Assert.Null(refusal.SecretId);
        Assert.Null(await client.ReceiveAsync());
        Assert.False(File.Exists(path));
    }

    [Fact]
    public void TryProve_FileCannotBeRead_ReturnsNull() => Assert.Null(LocalSecret.TryProve(Guid.NewGuid(), node: null));
}
