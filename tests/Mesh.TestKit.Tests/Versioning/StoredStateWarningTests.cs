using Mesh.Tests.Support;
using Xunit.Abstractions;

namespace Mesh.TestKit.Tests.Versioning;

public sealed class StoredStateWarningTests(ITestOutputHelper output) : IAsyncLifetime
{
    private readonly ObservedCluster _test = new(output);

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _test.StopAsync();

    [Fact]
    public async Task Commit_StateGrows_WarnsBeforeTheLimitAndLogsTheRefusal()
    {
        await _test.StartAsync(mesh => mesh.AddService<IChat, Chat>());
        var chat = _test.Cluster.Get<IChat>("anna");

        await chat.Add(400_000);
        Assert.False(_test.HasLogged("chat", "bytes"));

        await chat.Add(200_000);
        await chat.Add(1);
        Assert.Single(_test.Log, line => Mentions.Has(line, "Warning", "anna", "chat", "600011", "1048576"));
        Assert.Single(_test.Log, line => Mentions.Has(line, "chat", "bytes"));

        var refusal = await Assert.ThrowsAsync<MeshException>(() => chat.Add(500_000).AsTask());
        Assert.Equal("state-refused", refusal.Code);
        Mentions.All(refusal.Message, "1048576", "IStateMap");
        Mentions.Any(_test.Log, "Error", "anna", "chat", "1048576", "IStateMap");
    }

    [MeshService("chat")]
    public interface IChat
    {
        ValueTask Add(int characters);
    }

    public sealed record History
    {
        public string Text { get; init; } = "";
    }

    internal sealed class Chat(IState<History> state) : IChat
    {
        public ValueTask Add(int characters)
        {
            state.Value = new() { Text = state.Value.Text + new string('a', characters) };
            return default;
        }
    }
}
