using Mesh.Inspection;
using Microsoft.Extensions.Logging;

namespace Mesh.Administration;

/// <summary>Output of a handler, in which any exception becomes a <see cref="CommandFailedException"/>.</summary>
/// <remarks>A handler's own exception can't be mistaken for a connection error, and does not end the session.</remarks>
internal sealed class GuardedOutput(
    string command, Func<IAsyncEnumerable<Output>> start, ILogger logger, CancellationToken cancellation)
    : IAsyncDisposable
{
    private IAsyncEnumerator<Output>? _output;

    public Output Current => _output!.Current;

    public async ValueTask<bool> MoveNextAsync()
    {
        try
        {
            cancellation.ThrowIfCancellationRequested();
            _output ??= start().GetAsyncEnumerator(cancellation);
            return await _output.MoveNextAsync();
        }
        catch (CommandFailedException)
        {
            throw;
        }
        catch (OperationCanceledException) when (cancellation.IsCancellationRequested)
        {
            throw new CommandFailedException($"\"{command}\" was canceled.");
        }
        catch (Exception fault)
        {
            logger.CommandThrew(fault, command);
            throw new CommandFailedException($"\"{command}\" failed with {fault.GetType().Name}: {fault.Message}");
        }
    }

    public async ValueTask DisposeAsync()
    {
        if (_output is null)
        {
            return;
        }

        try
        {
            await _output.DisposeAsync();
        }
        catch (Exception fault)
        {
            logger.CommandThrewAtItsEnd(fault, command);
        }
    }
}
