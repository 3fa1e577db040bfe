namespace Mesh.TestKit.Tests;

/// <summary>Code that sends through <see cref="IMesh"/>, tested without a node.</summary>
public sealed class FakeMeshTests
{
    private readonly FakeMesh _fake = new();

    private IMesh Sender => _fake;

    [Fact]
    public async Task EnqueueAsync_Job_IsRecordedUnderItsId()
    {
        var id = await _fake.EnqueueAsync<IShelf>(shelf => shelf.Take(2));

        Assert.Equal(new("shelf", id, "take", """{"count":2}"""), Assert.Single(_fake.Sent));
    }

    [Fact]
    public async Task SendAsync_SeveralSends_AreRecordedInOrder()
    {
        var id = "";
        await Sender.SendAsync(messages => id = messages.EnqueueAfter<IShelf>(TimeSpan.FromHours(1), shelf => shelf.Take(1)));
        await Sender.WithContext("anna").SendAsync(messages =>
        {
            messages.CancelJob<IShelf>(id);
            messages.WithContext("ben").To<IShelf>("tea").Send(shelf => shelf.Take(3));
            messages.Publish("tea", new Restocked(4));
        });

        Assert.Equal($"shelf/{id} take {{\"count\":1}} after 01:00:00\nshelf/{id} cancel\nshelf/tea take {{\"count\":3}}", $"{_fake}");
        Assert.Equal(new Restocked(4), Assert.Single(_fake.Published).Value);
    }

    [Fact]
    public async Task SendAsync_LambdaThrows_RecordsNothing()
    {
        await Assert.ThrowsAsync<ArgumentException>(async () => await Sender.SendAsync(messages =>
        {
            messages.Enqueue<IShelf>(shelf => shelf.Take(1));
            messages.Publish("tea", new Restocked(4));
            messages.CancelJob<IShelf>("not a job");
        }));

        Assert.Empty(_fake.Sent);
        Assert.Empty(_fake.Published);
    }

    [Fact]
    public void Get_AnyService_NamesTheRemedy()
    {
        var error = Assert.Throws<NotSupportedException>(() => Sender.Get<IShelf>("tea"));

        Assert.Contains("Use MeshTestCluster", error.Message, StringComparison.Ordinal);
    }

    [MeshTopic("restocked")]
    public sealed record Restocked(int Count);
}
