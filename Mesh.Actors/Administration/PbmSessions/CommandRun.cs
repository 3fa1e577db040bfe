using System.Collections.Immutable;
using Mesh.Inspection;
using Mesh.Inspection.Protocol;
using Microsoft.Extensions.Logging;

namespace Mesh.Administration;

/// <summary>Runs one command of a session, and sends its output until it ends or is cancelled.</summary>
internal sealed class CommandRun(
    SessionChannel channel, PaletteRegistry palettes, CommandAuthorization permit, IServiceProvider services, ILogger logger)
{
    // Set before the final message is sent: anything that the client sends after that is its next request.
    private volatile bool _ending;
    private bool _reportsProgress;

    /// <summary>The files that the client uploaded, by argument.</summary>
    public IReadOnlyDictionary<string, string> Files { get; init; } = new Dictionary<string, string>();

    /// <summary>Sends the command's output, and exactly one final message.</summary>
    /// <exception cref="ProtocolException">The client sent something other than <see cref="Cancel"/>
    /// while the command ran.</exception>
    /// <exception cref="IOException">The client has disconnected.</exception>
    public async Task RunAsync(CommandRequest request, CancellationToken stop)
    {
        using var cancel = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var command = AuditedAsync(request, cancel, stop);
        var interrupted = await Task.WhenAny(command, channel.Next) != command && !_ending;
        if (interrupted)
        {
            await cancel.CancelAsync();
        }

        await command;
        if (interrupted && await channel.ReceiveAsync(stop) is not (null or Cancel))
        {
            throw new ProtocolException("the client sent a request while a command was still running");
        }
    }

    private async Task AuditedAsync(CommandRequest request, CancellationTokenSource cancel, CancellationToken stop)
    {
        try
        {
            await AnswerAsync(request, cancel, stop);
        }
        finally
        {
            permit.Abandon();
        }
    }

    private async Task AnswerAsync(CommandRequest request, CancellationTokenSource cancel, CancellationToken stop)
    {
        var batch = new PartBatch();
        CommandFailed? failure = null;
        string? audited = null;
        await using (var output = new GuardedOutput(
            $"{request.Palette} {request.Command}", () => Start(request, cancel.Token), logger, cancel.Token))
        {
            try
            {
                await SendOutputAsync(output, batch, request.Json, cancel, stop);
            }
            catch (CommandFailedException failed)
            {
                failure = new CommandFailed(PartBatch.Cut(failed.Message));
                audited = failed.Audited ?? failure.Text;
            }
        }

        if (!stop.IsCancellationRequested)
        {
            permit.Complete(audited);
        }

        // When the node stops, the client learns that, and not that the command was cancelled.
        stop.ThrowIfCancellationRequested();
        if (failure is not null && !batch.IsEmpty)
        {
            await channel.SendAsync(batch.Take(final: false), stop);
        }

        _ending = true;
        await channel.SendAsync(failure ?? (InspectionMessage)batch.Take(final: true), stop);
    }

    private IAsyncEnumerable<Output> Start(CommandRequest request, CancellationToken cancellation)
    {
        var command = palettes.Find(request.Palette, request.Command);
        _reportsProgress = command.ReportsProgress;
        request = UploadedFiles.Insert(Files, request, command.Arguments);
        permit.Authorize(command, request);
        var arguments = CommandArguments.Bind(command.Describe(), request.Arguments, out ImmutableArray<string> faults)
            ?? throw new CommandFailedException(string.Join('\n', faults));
        return command.Handler(new CommandContext(arguments, services, cancellation)
        {
            Client = permit.Client,
            Files = Files,
        });
    }

    // Output that is ready is sent together. Before waiting for more, everything produced so far is sent.
    private async Task SendOutputAsync(
        GuardedOutput output, PartBatch batch, bool json, CancellationTokenSource cancel, CancellationToken stop)
    {
        while (true)
        {
            var more = output.MoveNextAsync().AsTask();
            if (!more.IsCompleted && !batch.IsEmpty)
            {
                await SendDuringAsync(more, batch, cancel, stop);
            }

            if (!await more)
            {
                return;
            }

            if (_reportsProgress && json && output.Current.Document is null)
            {
                // JSON output has no progress lines. An empty response restarts the client's timeout instead.
                await channel.SendAsync(batch.Take(final: false), stop);
            }

            foreach (var part in PartsOf(output.Current, json))
            {
                if (!batch.TryAdd(part))
                {
                    await channel.SendAsync(batch.Take(final: false), stop);
                    batch.TryAdd(part);
                }
            }
        }
    }

    private static IEnumerable<OutputPart> PartsOf(Output output, bool json) =>
        !json ? output.Parts.SelectMany(PartBatch.Fit)
        : output.Document is { } document ? PartBatch.Pieces(document.ToJsonString())
        : output.Parts.Where(part => part.Json is not null).SelectMany(PartBatch.Fit); // JSON's null is no node

    private async Task SendDuringAsync(
        Task<bool> more, PartBatch batch, CancellationTokenSource cancel, CancellationToken stop)
    {
        try
        {
            await channel.SendAsync(batch.Take(final: false), stop);
        }
        catch
        {
            // An enumerator must not be disposed while MoveNextAsync runs.
            await cancel.CancelAsync();
            await more.ContinueWith(
                static ended => _ = ended.Exception,
                CancellationToken.None,
                TaskContinuationOptions.ExecuteSynchronously,
                TaskScheduler.Default);
            throw;
        }
    }
}
