using Mesh.Tests.Support;

namespace Mesh.FunctionalTests.Inspection;

/// <summary><c>pbm state inbox</c>.</summary>
public sealed class StateInboxTests(TicketNodes nodes) : IClassFixture<TicketNodes>
{
    [MeshService("archive")]
    public interface IArchive
    {
        ValueTask Add(int number);
    }

    [Fact]
    public async Task Inbox_AfterADuplicateSend_CountsTheIdAndItsDuplicate()
    {
        Mentions.All(await nodes.GetOutputAsync("inbox"), "empty");

        await SendAsync();
        await SendAsync();

        Assert.Equal(1, (int)(await nodes.GetJsonAsync("inbox"))["count"]!);
        Assert.Equal(1, (int)(await nodes.GetJsonAsync("inbox", "archive", "a", "orders/7"))["duplicates"]!);
        Mentions.All(await nodes.GetOutputAsync("inbox", "archive", "b", "orders/7"), "does not have", "archive/b");
        (await nodes.RunAsync("inbox", "archive")).AssertFailed(1, "SERVICE, KEY and ID");

        ValueTask SendAsync() =>
            nodes.Mesh.SendAsync(messages => messages.To<IArchive>("a").Send(archive => archive.Add(1)), new() { MessageId = "orders/7" });
    }
}
