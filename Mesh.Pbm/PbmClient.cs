using Mesh.Inspection;
using Mesh.Pbm.Certs;
using Mesh.Pbm.Completing;
using Mesh.Pbm.Interactive;
using Mesh.Pbm.Tokens;

namespace Mesh.Pbm;

/// <summary>The <c>pbm</c> command: one run, from its arguments to its exit code.</summary>
internal sealed class PbmClient(Terminal terminal, TextWriter error, TimeProvider clock)
{
    private static readonly TimeSpan OutputCheck = TimeSpan.FromMilliseconds(250);

    /// <summary>
    /// The terminal for an interactive session, which starts when no command is given; null without a user at the keyboard.
    /// </summary>
    public InteractiveTerminal? Interactive { get; init; }

    /// <summary>The standard input, which arguments may name.</summary>
    public TextReader Input { get; init; } = TextReader.Null;

    /// <summary>Returns whether the output's reader has gone.</summary>
    public Func<bool> IsOutputClosed { get; init; } = static () => false;

    /// <summary>Runs one command line.</summary>
    /// <param name="args">The arguments, without the program's name.</param>
    /// <param name="interrupted">Cancelled when the user interrupts.</param>
    /// <returns>One of <see cref="ExitCode"/>.</returns>
    public async Task<int> RunAsync(IReadOnlyList<string> args, CancellationToken interrupted)
    {
        try
        {
            return args switch
            {
                [ClientWords.Completion, ..] => ShellCompletion.Print([.. args.Skip(1)], terminal),
                [ClientWords.Certs, ..] => LocalCommandLine.Run(CertsCommandLine.Root(terminal, clock), args, terminal, error),
                [ClientWords.Token, ..] => LocalCommandLine.Run(TokenCommandLine.Root(terminal), args, terminal, error),
                [ClientWords.Complete, "--", ..] => await new ShellCompletion(terminal, clock).RunAsync([.. args.Skip(2)], interrupted),
                _ => await RunAsync(Invocation.Parse(args), interrupted),
            };
        }
        catch (PbmException fault)
        {
            return fault.Print(error);
        }
        catch (OperationCanceledException) when (interrupted.IsCancellationRequested)
        {
            return ExitCode.Interrupted;
        }
    }

    private async Task<int> RunAsync(Invocation invocation, CancellationToken interrupted)
    {
        var help = new HelpText(terminal);
        if (invocation.Version)
        {
            terminal.WriteLine([ClientName.Value]);
            return ExitCode.Done;
        }

        if (invocation is { Help: true, Words.IsEmpty: true })
        {
            help.Usage(ClientName.Value);
            return ExitCode.Done;
        }

        if (Interactive is not null && invocation is { Words.IsEmpty: true, Help: false })
        {
            return await new InteractiveSession(invocation.Address, invocation.Timeout, terminal, error, clock, Interactive)
                .RunAsync();
        }

        var limit = CommandLimits.ForConnecting(invocation.Timeout);
        var palette = invocation.Help ? null : invocation.Words.FirstOrDefault();
        await using var connection = await NodeConnection.OpenAsync(invocation.Address, limit, clock, interrupted, palette);
        if (invocation.Help || invocation.Words.IsEmpty)
        {
            help.About(invocation.Words, connection);
            return ExitCode.Done;
        }

        var (request, command) = new PaletteCommandLine(connection.Palettes).Parse(invocation.CommandLine);
        var files = await CommandFile.ReadAsync(command, request, Input, interrupted);

        // What only watches ends with its reader, as in `pbm log tail | head`. What changes something goes on to its end.
        using var unread = CancellationTokenSource.CreateLinkedTokenSource(interrupted);
        var onlyWatches = command.Streams && (command.Role == PbmRole.Viewer || request is { Palette: "mesh", Command: "listen" });
        await using var watch = onlyWatches ? clock.CreateTimer(_ => CancelIfUnread(unread), null, OutputCheck, OutputCheck) : null;
        try
        {
            return await new CommandCall(connection.Session, new OutputPrinter(terminal), clock)
                .RunAsync(request, files, CommandLimits.ForCommand(command, invocation.Timeout), unread.Token);
        }
        catch (OperationCanceledException) when (unread.IsCancellationRequested && !interrupted.IsCancellationRequested)
        {
            return ExitCode.Done;
        }
    }

    private void CancelIfUnread(CancellationTokenSource command)
    {
        if (IsOutputClosed())
        {
            command.Cancel();
        }
    }
}
