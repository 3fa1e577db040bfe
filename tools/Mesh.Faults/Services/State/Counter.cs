using System.Globalization;
using System.Text;
using Mesh.Faults.Records;

namespace Mesh.Faults.Services;

/// <summary>
/// Counts its key's requests. The reply is <c>PROCESS/ACTIVATION STEP</c>: the actor that answered, and how many requests it has
/// counted.
/// </summary>
internal class Counter(Recorder recorder) : KeyedActor
{
    private static readonly TimeSpan Saving = TimeSpan.FromMilliseconds(100);

    private string _service = "-";
    private string _key = "-";
    private int _activation;
    private int _step;

    /// <summary>
    /// Takes a while to save its state, and no other node may have the key until then. Without a lease it saves nothing.
    /// </summary>
    protected override async ValueTask OnDeactivate(DeactivationReason reason, CancellationToken cancellationToken)
    {
        if (_activation > 0 && reason != DeactivationReason.LeaseLost)
        {
            await SaveAsync(cancellationToken);
            recorder.Deactivate(_service, _key, _activation);
        }
    }

    /// <summary>Saves the actor's state.</summary>
    protected virtual Task SaveAsync(CancellationToken cancellation) => Task.Delay(Saving, cancellation);

    /// <inheritdoc/>
    protected override async ValueTask<Reply> HandleAsync(Request request, CancellationToken cancellationToken)
    {
        if (_activation == 0)
        {
            (_service, _key) = (request.Service, request.Key!);
            _activation = recorder.Activate(_service, _key);
        }

        using (recorder.Start(request, _activation, ++_step))
        {
            await Task.Yield(); // keeps the call in progress, so that a freeze or a handover can interrupt it
            return Reply.With(Encoding.ASCII.GetBytes(string.Create(
                CultureInfo.InvariantCulture, $"{Environment.ProcessId}/{_activation} {_step}")));
        }
    }
}
