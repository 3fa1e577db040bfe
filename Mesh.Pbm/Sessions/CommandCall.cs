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
        CommandRequest request, IEnumerable<IReadOnlyList<CommandFile>> runs, TimeSpan limit, CancellationToken interrupted)
    {
        long lines = 0;
        try
        {
            foreach (var files in runs)
            {
                await RunAsync(request, files, limit, interrupted);
                lines += files.Sum(file => (long)file.Text.AsSpan().Count('\n'));
            }

            return ExitCode.Done;
        }
        catch (PbmException fault) when (lines > 0)
        {
            throw new PbmException(fault.ExitCode, string.Create(
                CultureInfo.InvariantCulture, $"{fault.Message}\nThe first {lines} lines of the file are done; lines are counted from there."));
        }
    }

    private async Task RunAsync(
        CommandRequest request, IReadOnlyList<CommandFile> files, TimeSpan limit, CancellationToken interrupted)
    {
        using var late = new CancellationTokenSource(limit, clock);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(late.Token, interrupted);
        try
        {
            foreach (var file in files)
            {
                await session.SendFileAsync(file.Argument, file.Text, either.Token);
            }

            await session.StartAsync(request, either.Token);
            while (!Print(await session.ReceiveAsync(either.Token)))
            {
            }
        }
        catch (OperationCanceledException)
        {
            await CancelAsync();
            interrupted.ThrowIfCancellationRequested();
            throw new PbmException(ExitCode.TimedOut, string.Create(
                CultureInfo.InvariantCulture,
                $"\"{request.Palette} {request.Command}\" did not end within {limit.TotalSeconds} s."));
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
                    $"The node answered the command with {message.GetType().Name}, which is no answer.");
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
