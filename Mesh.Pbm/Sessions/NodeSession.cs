using System.Collections.Immutable;
using System.IO.Pipelines;
using System.Net.Sockets;
using System.Security.Authentication;
using Mesh.Identity;
using Mesh.Inspection;
using Mesh.Inspection.Protocol;
using Mesh.Pbm.Tokens;

namespace Mesh.Pbm;

/// <summary>A session with one node. One command at a time; one caller at a time.</summary>
internal sealed class NodeSession : IAsyncDisposable
{
    // More than any node needs; the client does not trust one that offers more.
    private const int MaxPalettes = 256;

    private readonly NodeAddress _address;
    private readonly Socket _socket;
    private readonly Stream _stream;
    private readonly FrameReader _reader;
    private readonly FrameWriter _writer;
    private bool _helloAnswered;
    private bool _commandSent;
    private volatile Task _pendingRequest = Task.CompletedTask;

    private NodeSession(NodeAddress address, Socket socket, Stream stream)
    {
        _address = address;
        _socket = socket;
        _stream = stream;
        _reader = new(PipeReader.Create(stream));
        _writer = new(PipeWriter.Create(stream));
    }

    /// <summary>The node's stable name, as the node itself reports it.</summary>
    public string NodeName { get; private set; } = "";

    /// <summary>Whether the connection is lost or its messages can't be understood any more, so that no command can be sent.</summary>
    public bool IsLost { get; private set; }

    /// <summary>Connects and agrees on a protocol version.</summary>
    /// <param name="address">The node's pbm host.</param>
    /// <param name="client">This client's name and version.</param>
    /// <param name="cancellation">Cancels the attempt.</param>
    /// <exception cref="PbmException">No session was established.</exception>
    public static async Task<NodeSession> OpenAsync(
        NodeAddress address, string client, CancellationToken cancellation)
    {
        var token = address.Token.Read();
        var (socket, stream) = await ConnectAsync(address, cancellation);
        var session = new NodeSession(address, socket, stream);
        try
        {
            session.CheckSecrecy(token);
            await session.GreetAsync(client, token, cancellation);
            return session;
        }
        catch
        {
            await session.DisposeAsync();
            throw;
        }
    }

    /// <summary>Downloads the node's palettes; with a name, perhaps only that one: see <see cref="PalettesRequest.Palette"/>.</summary>
    /// <exception cref="PbmException">The palettes could not be downloaded, or are invalid.</exception>
    public async Task<ImmutableArray<PaletteDescription>> DownloadAsync(string? palette, CancellationToken cancellation)
    {
        await SendAsync(new PalettesRequest { Palette = palette }, cancellation);
        var palettes = ImmutableArray.CreateBuilder<PaletteDescription>();
        while (true)
        {
            var items = await ReceiveAsync(cancellation) as Palettes ?? throw Broken("the server did not send its palettes");
            palettes.AddRange(items.Items);
            if (palettes.Count > MaxPalettes)
            {
                throw Broken($"the server offers more than {MaxPalettes} palettes");
            }

            if (items.Final)
            {
                return PaletteRules.Faults(palettes).FirstOrDefault() is { } fault
                    ? throw Broken(fault)
                    : palettes.ToImmutable();
            }
        }
    }

    /// <summary>Sends the text of a file for the next command.</summary>
    public async Task SendFileAsync(string argument, string text, CancellationToken cancellation)
    {
        var at = 0;
        do
        {
            var length = Math.Min(FileText.MaxPiece, text.Length - at);
            length -= length > 1 && char.IsHighSurrogate(text[at + length - 1]) ? 1 : 0; // one character is not cut in two
            await SendAsync(new FileText(argument, text.Substring(at, length)), cancellation);
            at += length;
        }
        while (at < text.Length);
    }

    /// <summary>Requests the values of a kind that the node has marked an argument with.</summary>
    /// <param name="kind">The kind.</param>
    /// <param name="prefix">What the user has typed of it.</param>
    /// <param name="service">The service that the line names before; null for none.</param>
    /// <param name="cancellation">Cancels the request.</param>
    /// <exception cref="PbmException">The connection is lost, or the node broke the protocol.</exception>
    public async Task<ImmutableArray<string>> ValuesAsync(string kind, string prefix, string? service, CancellationToken cancellation)
    {
        _commandSent = false;
        var answered = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _pendingRequest = answered.Task;
        try
        {
            await SendAsync(new ValuesRequest(kind, prefix) { Service = service }, cancellation);
            return await ReceiveAsync(cancellation) is Values values
                ? values.Items
                : throw Broken("the server did not send the requested values");
        }
        finally
        {
            answered.SetResult();
        }
    }

    /// <summary>
    /// Waits for a message that was not requested, which means that the node is closing the connection, and marks the session as lost.
    /// </summary>
    public async Task WaitForCloseAsync(CancellationToken cancellation)
    {
        try
        {
            do
            {
                await _socket.ReceiveAsync(Memory<byte>.Empty, cancellation);
                await _pendingRequest; // the data may be its answer, which has been read by then
            }
            while (!_socket.Poll(TimeSpan.Zero, SelectMode.SelectRead));
        }
        catch (SocketException)
        {
            // The connection is lost as well.
        }

        IsLost = true;
    }

    /// <summary>Marks the session as lost, because its next message could be taken for the answer to another request.</summary>
    public void MarkLost() => IsLost = true;

    /// <summary>Starts a command, whose messages are then read with <see cref="ReceiveAsync"/>.</summary>
    public async Task StartAsync(CommandRequest request, CancellationToken cancellation)
    {
        _commandSent = false;
        try
        {
            await SendAsync(request, cancellation);
            _commandSent = true;
        }
        catch (ProtocolException tooLarge)
        {
            throw new PbmException(ExitCode.Usage, $"The command line is too long: {tooLarge.Message}.");
        }
    }

    /// <summary>Asks the node to end the running command, without waiting for the end.</summary>
    public Task CancelAsync(CancellationToken cancellation) => SendAsync(new Cancel(), cancellation);

    /// <summary>Reads the node's next message.</summary>
    /// <exception cref="PbmException">The connection is lost, or the node broke the protocol.</exception>
    public async Task<InspectionMessage> ReceiveAsync(CancellationToken cancellation)
    {
        try
        {
            return await _reader.ReadAsync(cancellation) ?? throw Lost("the node closed the connection");
        }
        catch (ProtocolException breach)
        {
            throw Broken(breach.Message);
        }
        catch (IOException gone)
        {
            throw Lost(gone.Message);
        }
    }

    public ValueTask DisposeAsync() => _stream.DisposeAsync();

    private static async Task<(Socket Socket, Stream Stream)> ConnectAsync(NodeAddress address, CancellationToken cancellation)
    {
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            await socket.ConnectAsync(address.Host, address.Port, cancellation);
            Stream stream = new NetworkStream(socket, ownsSocket: true);
            return address.Identity is null
                ? (socket, stream)
                : (socket, (await address.Identity.DialAsync(stream, [Roles.Node], name: null, TlsIdentity.UserProtocols, cancellation)).Stream);
        }
        catch (SocketException fault)
        {
            socket.Dispose();
            throw CannotConnect(address, fault.Message);
        }
        catch (CertificateRefusedException refusal)
        {
            socket.Dispose();
            throw CannotConnect(address, refusal.Message);
        }
        catch (Exception fault) when (fault is AuthenticationException or IOException)
        {
            socket.Dispose();
            throw CannotConnect(
                address,
                $"the TLS handshake failed: {fault.Message.TrimEnd('.')}. "
                + $"If the node does not use TLS, omit {ClientWords.CertificateSwitch} and unset PBM_CERTIFICATE.");
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    /// <summary>Ensures that a token is sent only to this machine, or encrypted.</summary>
    private void CheckSecrecy(string? token)
    {
        if (token is not null && !TokenSource.MayGoTo(_socket.RemoteEndPoint, underTls: _address.Identity is not null))
        {
            throw CannotConnect(
                _address,
                "pbm does not send your token to another machine without TLS. "
                + $"Provide a client certificate with {ClientWords.CertificateSwitch} FILE or PBM_CERTIFICATE.");
        }
    }

    private async Task GreetAsync(string client, string? token, CancellationToken cancellation)
    {
        await SendAsync(new Hello(ProtocolVersion.Min, ProtocolVersion.Max, client, token), cancellation);
        var answer = await ReceiveAsync(cancellation);
        if (answer is HelloRefused { SecretId: { } secretId })
        {
            // Without the secret, the second hello makes the node record the refusal.
            var proof = LocalSecret.TryProve(secretId, _socket.RemoteEndPoint);
            await SendAsync(new Hello(ProtocolVersion.Min, ProtocolVersion.Max, client, proof), cancellation);
            answer = await ReceiveAsync(cancellation);
        }

        _helloAnswered = true;
        switch (answer)
        {
            case HelloAccepted { Version: >= ProtocolVersion.Min and <= ProtocolVersion.Max } accepted:
                NodeName = accepted.NodeName;
                break;
            case HelloRefused refused:
                throw CannotConnect(_address, $"the node refused the session: {refused.Reason}");
            default:
                throw Broken("the server did not answer the pbm handshake");
        }
    }

    // In TLS 1.3, a node that rejects the client's certificate closes the connection without a reason.
    private string WithHint(string why) => (_helloAnswered, _address.Identity) switch
    {
        (true, _) => why,
        (_, null) =>
            $"{why.TrimEnd('.')}. If the node uses TLS, provide a client certificate with {ClientWords.CertificateSwitch} FILE or "
            + "PBM_CERTIFICATE.",
        _ => $"{why.TrimEnd('.')}. If the node refused your certificate, its log has the reason.",
    };

    private async Task SendAsync(InspectionMessage message, CancellationToken cancellation)
    {
        try
        {
            await _writer.WriteAsync(message, cancellation);
        }
        catch (IOException gone)
        {
            throw Lost(gone.Message);
        }
    }

    // Before the command is sent, nothing has happened; afterwards it may have run, which the user has to know.
    private PbmException Lost(string why)
    {
        IsLost = true;
        return _commandSent
            ? new(ExitCode.Failed, $"The connection to {_address} was lost before the command finished, so the command may have run: {why}")
            : CannotConnect(_address, WithHint(why));
    }

    private PbmException Broken(string how)
    {
        IsLost = true;
        return _commandSent
            ? new(ExitCode.Failed, $"The node at {_address} violated the protocol before the command finished: {how}")
            : how == Frame.SpeaksTls ? CannotConnect(_address, WithHint(how))
            : CannotConnect(_address, $"the server at that port does not use a pbm protocol that this client supports: {how}");
    }

    private static PbmException CannotConnect(NodeAddress address, string why) =>
        new(ExitCode.CannotConnect, $"Cannot connect to {address}: {why}");
}
