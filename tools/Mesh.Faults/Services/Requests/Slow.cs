using Mesh.Faults.Records;

namespace Mesh.Faults.Services;

/// <summary>Takes 50 ms, so that its <c>concurrency</c> limits how many requests it answers per second.</summary>
internal sealed class Slow(Recorder recorder) : IServiceHandler
{
    private static readonly TimeSpan Takes = TimeSpan.FromMilliseconds(50);

    /// <inheritdoc/>
    public async ValueTask<Reply> HandleAsync(Request request, CancellationToken cancellationToken)
    {
        using (recorder.Start(request))
        {
            await Task.Delay(Takes, cancellationToken).ConfigureAwait(false);
            return Reply.With(request.Payload);
        }
    }
}
