using System.Diagnostics;
using Mesh;

namespace Chat;

/// <summary>A client that asks one question over HTTP, and is offline for five seconds in the middle of the reply.</summary>
public static class Demo
{
    public static ServiceProvider CreateClient(string gateway)
    {
        var services = new ServiceCollection();
        services.AddMeshClient(client => client.UseGateways(gateway));
        return services.BuildServiceProvider();
    }

    public static async Task RunAsync(string gateway, CommitCounter commits, CancellationToken cancellationToken)
    {
        await using var client = CreateClient(gateway);
        var mesh = client.GetRequiredService<IMesh>();
        var conversation = $"demo-{Guid.NewGuid():N}";
        var reader = new ReplyReader(mesh, conversation, await mesh.Get<IConversation>(conversation).Ask("How do you send this reply?"));
        var (before, watch, tokens) = (commits.Read(), Stopwatch.StartNew(), 0);

        using var connection = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        connection.CancelAfter(TimeSpan.FromSeconds(30));
        try
        {
            await reader.ReadAsync(Print, connection.Token);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            Console.WriteLine($"\n\n[Disconnected after {tokens} tokens. Reconnecting in 5 seconds.]\n");
            await Task.Delay(TimeSpan.FromSeconds(5), cancellationToken);
        }

        var stored = await reader.ReadAsync(Print, cancellationToken);
        Console.WriteLine($"\n\nTokens: {tokens} in {watch.Elapsed.TotalSeconds:0} seconds");
        Console.WriteLine($"The streamed text equals the stored reply: {reader.Draft == stored}");
        Console.WriteLine($"Commits for the reply: {commits.Read() - before}");

        void Print(TokenWritten token)
        {
            tokens++;
            Console.Write(token.Text);
        }
    }
}
