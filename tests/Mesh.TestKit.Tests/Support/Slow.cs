namespace Mesh.TestKit.Tests;

/// <summary>Answers after 20 s.</summary>
internal sealed class Slow(TimeProvider clock) : IServiceHandler
{
    public async ValueTask<Reply> HandleAsync(Request request, CancellationToken cancellationToken)
    {
        await Task.Delay(TimeSpan.FromSeconds(20), clock, cancellationToken);
        return Reply.With(request.Payload);
    }
}
