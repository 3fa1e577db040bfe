using System.Reflection;
using System.Reflection.Emit;
using Microsoft.AspNetCore.Authorization;

namespace Mesh.FunctionalTests.Topics;

public sealed class RestrictedEventTests
{
    [Theory]
    [InlineData(TopicKind.Stored)]
    [InlineData(TopicKind.Transient)]
    public async Task Stream_GatewayLacksTheTypeWithAuthorize_SendsMissedInPlaceOfTheEvent(TopicKind kind)
    {
        await using var nodes = new TopicNodes(kind);
        await nodes.StartAsync("a");
        using var http = new HttpClient();
        using var events = await TopicReader.OfAsync(await http.GetAsync($"{nodes.Url}/v1/events/token/k", HttpCompletionOption.ResponseHeadersRead));
        var listening = new TaskCompletionSource();
        var options = new TopicListenOptions
        {
            OnListening = () =>
            {
                listening.SetResult();
                return default;
            },
        };
        var heardByTheNode = nodes.Mesh.Listen<TopicNodes.Token>("k", options, CancellationToken.None).Take(2).CountAsync().AsTask();
        await listening.Task.WaitAsync(TopicClient.Patience);

        foreach (var value in new[] { CreateRestrictedEvent(), new TopicNodes.Token(7) })
        {
            await (kind == TopicKind.Transient ? nodes.Mesh.PublishAsync("k", value) : nodes.Mesh.SendAsync(messages => messages.Publish("k", value)));
        }

        Assert.StartsWith("retry: 1000|event: listening|", await events.NextAsync(), StringComparison.Ordinal);
        Assert.StartsWith("event: missed|", await events.NextAsync(), StringComparison.Ordinal);
        Assert.EndsWith("""|data: {"number":7,"padding":""}""", await events.NextAsync(), StringComparison.Ordinal);
        Assert.Equal(2, await heardByTheNode.WaitAsync(TopicClient.Patience));
        Assert.Single(nodes.Log.Find(3013));
    }

    /// <summary>The gateway does not search dynamic assemblies, so the type stands for that of another program.</summary>
    private static object CreateRestrictedEvent()
    {
        var type = AssemblyBuilder.DefineDynamicAssembly(new("Publisher"), AssemblyBuilderAccess.Run).DefineDynamicModule("Publisher")
            .DefineType("SecretToken", TypeAttributes.Public | TypeAttributes.Sealed);
        type.SetCustomAttribute(new(typeof(MeshTopicAttribute).GetConstructor([typeof(string)])!, ["token"]));
        type.SetCustomAttribute(new(typeof(AuthorizeAttribute).GetConstructor([])!, []));
        type.DefineField("Number", typeof(int), FieldAttributes.Public)
            .SetCustomAttribute(new(typeof(System.Text.Json.Serialization.JsonIncludeAttribute).GetConstructor([])!, []));
        return Activator.CreateInstance(type.CreateType())!;
    }
}
