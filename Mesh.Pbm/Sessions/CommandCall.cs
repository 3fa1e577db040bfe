using System.Globalization;
using Mesh.Inspection.Protocol;

namespace Mesh.Pbm;

/// <summary>Runs one command at the node: sends it, prints its output as it arrives, and cancels it at its time limit.</summary>
internal sealed class CommandCall(NodeSession session, OutputPrinter printer, TimeProvider clock)
{
    private static readonly TimeSpan CancelTimeout = TimeSpan.FromSeconds(1);

    /// <summary>Runs the command to its end.</summary>
    /// <param name="request">The command to run.</param>
    /// <param name="runs">The files that it names, for each of its runs: see <see cref="CommandFile.ReadAsync"/>.</param>
    /// <param name="limit">The time limit of each run.</param>
    /// <param name="interrupted">Cancelled when the user interrupts.</param>
    /// <returns><see cref="ExitCode.Done"/>.</returns>
    /// <exception cref="PbmException">It failed, or did not end in time.</exception>
    /// <exception cref="OperationCanceledException">The user interrupted.</exception>
    public async Task<int> RunAsync(
        CommandRequest request, IEnumerable<IReadOnlyList<CommandFile>> runs, CommandLimit limit, CancellationToken interrupted)
    {
        var (done, sent) = (0L, 0L);
        using var parts = runs.GetEnumerator();
        try
        {
            while (parts.MoveNext())
            {
                sent += parts.Current.Sum(file => (long)file.Text.AsSpan().Count('\n'));
                await RunAsync(request, parts.Current, limit, interrupted);
                done = sent;
            }

            return ExitCode.Done;
        }
        catch (Exception end) when (end is PbmException or OperationCanceledException && sent > 0)
        {
            var progress = (done > 0 ? $"\nThe first {done} lines of the file were processed. "
                + "Line numbers in this error start after those lines." : string.Empty)
                + (sent > done && HasMore(parts) ? $"\nThe lines after line {sent} of the file were not sent." : string.Empty);
            if (progress.Length == 0)
            {
                throw;
            }

            throw end is PbmException fault ? new(fault.ExitCode, fault.Message + progress) : new PbmException(ExitCode.Interrupted, "Interrupted." + progress);
        }
    }

    private static bool HasMore(IEnumerator<IReadOnlyList<CommandFile>> parts)
    {
        try
        {
            return parts.MoveNext();
        }
        catch (PbmException)
        {
            return true; // and it can't be read
        }
    }

    private async Task RunAsync(
        CommandRequest request, IReadOnlyList<CommandFile> files, CommandLimit limit, CancellationToken interrupted)
    {
        using var late = new CancellationTokenSource(limit.Time, clock);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(late.Token, interrupted);
        try
        {
            foreach (var file in files)
            {
                await session.SendFileAsync(file.Argument, file.Text, either.Token);
            }

            await session.StartAsync(request, either.Token);
            InspectionMessage response;
            do
            {
                response = await session.ReceiveAsync(either.Token);
                if (limit.IsPerResponse)
                {
                    late.CancelAfter(limit.Time);
                }
            }
            while (!Print(response));
        }
        catch (OperationCanceledException)
        {
            await CancelAsync();
            interrupted.ThrowIfCancellationRequested();
            throw new PbmException(ExitCode.TimedOut, string.Create(
                CultureInfo.InvariantCulture,
                $"\"{request.Palette} {request.Command}\" timed out after {limit.Time.TotalSeconds} s. Use --timeout to allow more time."));
        }
    }

    /// <summary>After an interruption or a timeout, waits briefly for the command's final message.</summary>
    /// <returns>Whether it arrived, so that the session can be used for another command.</returns>
    public async Task<bool> SettleAsync()
    {
        using var timeout = new CancellationTokenSource(CancelTimeout, clock);
        try
        {
            while (await session.ReceiveAsync(timeout.Token) is CommandResponse { Final: false })
            {
            }

            return true;
        }
        catch (Exception gone) when (gone is PbmException or OperationCanceledException)
        {
            return false;
        }
    }

    // Returns true after the final message.
    private bool Print(InspectionMessage message)
    {
        switch (message)
        {
            case CommandResponse response:
                foreach (var part in response.Parts)
                {
                    printer.Print(part);
                }

                printer.Flush(response.Final);
                return response.Final;
            case CommandFailed failed:
                printer.Flush(ended: true);
                throw new PbmException(ExitCode.Failed, failed.Text);
            default:
                throw new PbmException(
                    ExitCode.Failed,
                    $"The node answered the command with an unexpected {message.GetType().Name} message.");
        }
    }

    private async Task CancelAsync()
    {
        using var timeout = new CancellationTokenSource(CancelTimeout, clock);
        try
        {
            await session.CancelAsync(timeout.Token);
        }
        catch (Exception gone) when (gone is PbmException or OperationCanceledException)
        {
            // The connection is closed next, which ends the command as well.
        }
    }
}
