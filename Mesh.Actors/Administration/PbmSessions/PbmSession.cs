using Mesh.Identity;
using Mesh.Inspection;
using Mesh.Inspection.Protocol;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Mesh.Administration;

/// <summary>Session of one client: hello, then requests for palettes and commands, one after the other.</summary>
/// <remarks>
/// The client's role is checked for each message and whenever tokens are replaced, because its token may have been revoked.
/// </remarks>
internal sealed class PbmSession(
    SessionChannel channel, PbmPeer peer, PaletteRegistry palettes, IServiceProvider services, ILogger logger)
{
    private readonly UploadedFiles _files = new();
    private readonly Audit _audit = services.GetRequiredService<Audit>();
    private readonly TokenStore _tokens = services.GetRequiredService<TokenStore>();
    private PbmVerdict? _initialVerdict;

    /// <summary>Serves the client until it disconnects, breaks the protocol or is idle for too long, or the node stops.</summary>
    /// <param name="refused">Receives the reason when a client is refused access.</param>
    /// <param name="admit">Admits a client after its hello; returns why it can't be served, or null.</param>
    /// <param name="stop">Cancelled when the connection closes or the node stops.</param>
    public async Task RunAsync(Action<string> refused, Func<string?> admit, CancellationToken stop)
    {
        try
        {
            if (await GreetAsync(refused, admit, stop))
            {
                await ServeUntilReplacedAsync(stop);
            }
        }
        catch (ProtocolException breach)
        {
            logger.ClientBrokeProtocol(breach);
            await SendFinalAsync($"Protocol error: {breach.Message}. The node closed the connection.");
        }
        catch (TimeoutException)
        {
            await SendFinalAsync("The session was idle for too long. The node closed the connection.");
        }
        catch (OperationCanceledException)
        {
            await SendFinalAsync(stop.IsCancellationRequested ? "The node is stopping." : WithdrawalReason());
        }
        catch (IOException gone)
        {
            logger.ClientGone(gone);
        }
    }

    private async Task<bool> GreetAsync(Action<string> refused, Func<string?> admit, CancellationToken stop)
    {
        var message = await channel.ReceiveHelloAsync(stop);
        if (message is null)
        {
            return false;
        }

        var answer = message is Hello hello
            ? await AnswerAsync(hello, refused, admit, stop)
            : throw new ProtocolException($"the first message is {message.GetType().Name}; it must be Hello");
        await channel.SendAsync(answer, stop);
        return answer is HelloAccepted;
    }

    /// <summary>Asks the client to prove that it runs as the node's user. Returns why the node cannot ask, or null.</summary>
    private async Task<string?> ChallengeAsync(CancellationToken stop)
    {
        LocalSecret secret;
        try
        {
            secret = new();
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return $"the node cannot write the file that identifies its own user: {exception.Message.TrimEnd('.')}. Make that directory "
                + "writable, or add a token for pbm to mesh.access.tokens";
        }

        using (secret)
        {
            await channel.SendAsync(new HelloRefused(PbmAccess.OnlyOwnUser) { SecretId = secret.Id }, stop);
            peer.SetProof(secret, (await channel.ReceiveHelloAsync(stop) as Hello)?.Token);
            return null;
        }
    }

    private async Task<InspectionMessage> AnswerAsync(Hello hello, Action<string> refused, Func<string?> admit, CancellationToken stop)
    {
        if (ProtocolVersion.Common(hello.MinVersion, hello.MaxVersion) is not { } version)
        {
            return new HelloRefused(
                $"the client supports protocol versions {hello.MinVersion} to {hello.MaxVersion}, "
                + $"but this node supports {ProtocolVersion.Min} to {ProtocolVersion.Max}");
        }

        peer.SetToken(hello.Token);
        var failure = peer.MustBeOwnUser ? await ChallengeAsync(stop) : null;
        var verdict = peer.Judge();
        if ((failure ?? verdict.Refusal) is { } unknown)
        {
            refused(unknown);
            _audit.RecordRefusal(peer.ToAuditCaller(verdict), null, unknown);
            return new HelloRefused(unknown);
        }

        if (admit() is { } full)
        {
            return new HelloRefused(full);
        }

        _initialVerdict = verdict;
        return new HelloAccepted(version, services.GetRequiredService<IMeshState>().NodeName);
    }

    private async Task ServeUntilReplacedAsync(CancellationToken stop)
    {
        using var session = CancellationTokenSource.CreateLinkedTokenSource(stop);
        _tokens.Replaced += OnReplaced;
        try
        {
            OnReplaced(); // that may have been since the hello was judged
            await ServeAsync(session.Token);
        }
        finally
        {
            _tokens.Replaced -= OnReplaced;
        }

        void OnReplaced()
        {
            try
            {
                if (peer.Judge().Role < _initialVerdict!.Role)
                {
                    _ = session.CancelAsync();
                }
            }
            catch (ObjectDisposedException)
            {
                // the session has just ended by itself
            }
        }
    }

    private string WithdrawalReason()
    {
        var verdict = peer.Judge();
        var why = verdict.Refusal ?? $"the token now grants only the role {verdict.Role.Word()}. Connect again";
        _audit.RecordRefusal(peer.ToAuditCaller(verdict), null, why);
        return $"The node ended this session: {why}";
    }

    private async Task ServeAsync(CancellationToken stop)
    {
        while (await channel.ReceiveAsync(stop) is { } message)
        {
            var verdict = peer.Judge();
            if (verdict.Refusal is not null)
            {
                await SendFinalAsync(WithdrawalReason());
                return;
            }

            switch (message)
            {
                case PalettesRequest request:
                    await SendPalettesAsync(request.Palette, stop);
                    break;
                case FileText piece:
                    _files.Add(piece);
                    break;
                case CommandRequest request:
                    var permit = new CommandAuthorization(_audit, peer, verdict);
                    await new CommandRun(channel, palettes, permit, services, logger) { Files = _files.Take() }.RunAsync(request, stop);
                    break;
                case ValuesRequest request:
                    await channel.SendAsync(new Values(await KnownValues.OfAsync(request, services, stop)), stop);
                    break;
                case Cancel:
                    // The command that it was meant for has already ended.
                    break;
                default:
                    throw new ProtocolException($"a client sent {message.GetType().Name}, which only a node may send");
            }
        }
    }

    private async Task SendPalettesAsync(string? name, CancellationToken stop)
    {
        var named = palettes.Descriptions.FirstOrDefault(palette => palette.Name == name);

        // One palette per frame, so that the limit of a frame applies to each palette, not to their number.
        foreach (var palette in named is null ? palettes.Descriptions : [named])
        {
            await channel.SendAsync(new Palettes([palette], Final: false), stop);
        }

        await channel.SendAsync(new Palettes([], Final: true), stop);
    }

    private async Task SendFinalAsync(string text)
    {
        try
        {
            await channel.SendLastAsync(_initialVerdict is not null ? new CommandFailed(text) : new HelloRefused(text));
        }
        catch (Exception gone) when (gone is IOException or InvalidOperationException)
        {
            logger.ClientUntold(gone);
        }
    }
}
