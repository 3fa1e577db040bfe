using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;

namespace Mesh.Identity;

/// <summary>
/// Holds the certificate of this process and the authorities that it trusts. Both are read from files and can be reloaded at run time. This
/// class is thread-safe.
/// </summary>
/// <remarks>Reloaded certificates apply to new connections. Existing connections stay open.</remarks>
public sealed class TlsIdentity
{
    /// <summary>
    /// The TLS versions that a node accepts from users. TLS 1.2 is included because macOS and Windows 10 do not support TLS 1.3 with client
    /// certificates. Connections between nodes use only TLS 1.3.
    /// </summary>
    internal const SslProtocols UserProtocols = SslProtocols.Tls12 | SslProtocols.Tls13;

    private readonly TimeProvider _clock;
    private TlsMaterial _current;

    /// <summary>Creates an identity.</summary>
    /// <param name="files">The files that the identity is read from.</param>
    /// <param name="first">The certificate and authorities that were initially read from the files.</param>
    /// <param name="clock">The clock that validity periods are checked against.</param>
    public TlsIdentity(TlsFiles files, TlsMaterial first, TimeProvider clock)
    {
        Files = files;
        _current = first;
        _clock = clock;
    }

    /// <summary>Gets the files that the identity is read from.</summary>
    public TlsFiles Files { get; }

    /// <summary>Gets the certificate and authorities that were read most recently.</summary>
    public TlsMaterial Current => Volatile.Read(ref _current);

    /// <summary>Whether peers are trusted by the hash of their certificate instead of its issuer.</summary>
    internal bool UsesPinning => IsPinned is not null;

    private Func<string, bool>? IsPinned { get; init; }

    /// <summary>Creates an identity with a new certificate, which trusts peers by the hash of their certificate (certificate pinning).</summary>
    /// <param name="subject">The name and roles of this process.</param>
    /// <param name="isPinned">Takes a <see cref="TlsMaterial.CertificateHash"/>, and returns whether its certificate is trusted now.</param>
    /// <param name="clock">Dates the certificate. Peers ignore its validity period.</param>
    /// <remarks>The identity also accepts TLS 1.2, so that replicas can run on a developer's macOS or Windows 10.</remarks>
    internal static TlsIdentity CreatePinned(CertificateSubject subject, Func<string, bool> isPinned, TimeProvider clock) =>
        new(new TlsFiles("", "", ""), TlsMaterial.CreateEphemeral(subject, clock.GetUtcNow()), clock) { IsPinned = isPinned };

    /// <summary>Replaces the certificate, the authorities, or both.</summary>
    internal void Take(TlsMaterial material) => Volatile.Write(ref _current, material);

    /// <summary>Performs the TLS handshake for an inbound connection. Both sides present a certificate.</summary>
    /// <param name="inner">The connection. The returned stream takes ownership of it.</param>
    /// <param name="roles">The accepted roles. The peer must have at least one of them.</param>
    /// <param name="cancellation">A token that cancels the handshake.</param>
    /// <returns>The encrypted stream, and the subject of the peer's certificate.</returns>
    /// <exception cref="AuthenticationException">The peer is not trusted. The message gives the reason.</exception>
    /// <exception cref="IOException">The connection was lost.</exception>
    internal Task<(SslStream Stream, CertificateSubject Peer)> AcceptAsync(
        Stream inner, IReadOnlyList<string> roles, CancellationToken cancellation) =>
        AcceptAsync(inner, roles, SslProtocols.Tls13, cancellation);

    /// <inheritdoc cref="AcceptAsync(Stream, IReadOnlyList{string}, CancellationToken)" path="/*[not(self::param)]"/>
    /// <param name="inner">The connection. The returned stream takes ownership of it.</param>
    /// <param name="roles">The accepted roles. The peer must have at least one of them.</param>
    /// <param name="protocols">The accepted TLS versions. For connections from users, pass <see cref="UserProtocols"/>.</param>
    /// <param name="cancellation">A token that cancels the handshake.</param>
    internal Task<(SslStream Stream, CertificateSubject Peer)> AcceptAsync(
        Stream inner, IReadOnlyList<string> roles, SslProtocols protocols, CancellationToken cancellation)
    {
        var check = new Check(this, roles, name: null);
        return check.RunAsync(inner, ssl => ssl.AuthenticateAsServerAsync(
            new SslServerAuthenticationOptions
            {
                ServerCertificateContext = check.Material.Context,
                ClientCertificateRequired = true,
                EnabledSslProtocols = UsesPinning ? UserProtocols : protocols,
                CertificateRevocationCheckMode = X509RevocationMode.NoCheck,
                RemoteCertificateValidationCallback = check.IsGood,
                AllowRenegotiation = false,
                AllowTlsResume = false, // each connection is checked against the material that is current when it begins
            },
            cancellation));
    }

    /// <summary>
    /// Performs the TLS handshake for an outbound connection. See
    /// <see cref="AcceptAsync(Stream, IReadOnlyList{string}, CancellationToken)"/>.
    /// </summary>
    /// <param name="inner">The connection. The returned stream takes ownership of it.</param>
    /// <param name="roles">The accepted roles. The peer must have at least one of them.</param>
    /// <param name="name">The name that the peer's certificate must allow, or null to accept any name.</param>
    /// <param name="cancellation">A token that cancels the handshake.</param>
    internal Task<(SslStream Stream, CertificateSubject Peer)> DialAsync(
        Stream inner, IReadOnlyList<string> roles, string? name, CancellationToken cancellation) =>
        DialAsync(inner, roles, name, SslProtocols.Tls13, cancellation);

    /// <inheritdoc cref="DialAsync(Stream, IReadOnlyList{string}, string, CancellationToken)" path="/*[not(self::param)]"/>
    /// <param name="inner">The connection. The returned stream takes ownership of it.</param>
    /// <param name="roles">The accepted roles. The peer must have at least one of them.</param>
    /// <param name="name">The name that the peer's certificate must allow, or null to accept any name.</param>
    /// <param name="protocols">The accepted TLS versions. For connections of users, pass <see cref="UserProtocols"/>.</param>
    /// <param name="cancellation">A token that cancels the handshake.</param>
    internal Task<(SslStream Stream, CertificateSubject Peer)> DialAsync(
        Stream inner, IReadOnlyList<string> roles, string? name, SslProtocols protocols, CancellationToken cancellation)
    {
        var check = new Check(this, roles, name);
        return check.RunAsync(inner, ssl => ssl.AuthenticateAsClientAsync(
            new SslClientAuthenticationOptions
            {
                TargetHost = string.Empty, // names are Mesh's own, and the callback checks them
                ClientCertificateContext = check.Material.Context,
                EnabledSslProtocols = UsesPinning ? UserProtocols : protocols,
                CertificateRevocationCheckMode = X509RevocationMode.NoCheck,
                RemoteCertificateValidationCallback = check.IsGood,
                AllowRenegotiation = false,
                AllowTlsResume = false,
            },
            cancellation));
    }

    private sealed class Check(TlsIdentity identity, IReadOnlyList<string> roles, string? name)
    {
        private CertificateRefusedException? _refusal;
        private CertificateSubject? _peer;

        public TlsMaterial Material { get; } = identity.Current;

        public bool IsGood(object sender, X509Certificate? shown, X509Chain? chain, SslPolicyErrors errors)
        {
            var certificate = shown as X509Certificate2;
            var now = identity._clock.GetUtcNow();
            var fault = identity.IsPinned is { } isPinned
                ? PeerCheck.ValidatePinned(certificate, isPinned)
                : PeerCheck.FaultOf(certificate, Material.Authorities, [.. roles], now);
            _peer = fault is null ? CertificateSubject.Of(certificate!) : null;
            if (_peer is not null && name is not null && !_peer.Allows(name))
            {
                fault = $"the peer's certificate is for {_peer}, but {name} was expected";
            }

            _refusal = fault is null ? null : new(fault, PeriodWithout(now, certificate));
            return fault is null;
        }

        public async Task<(SslStream Stream, CertificateSubject Peer)> RunAsync(Stream inner, Func<SslStream, Task> greet)
        {
            var ssl = new SslStream(inner);
            try
            {
                await greet(ssl).ConfigureAwait(false);
                return (ssl, _peer ?? throw new AuthenticationException("the peer presented no certificate"));
            }
            catch
            {
                await ssl.DisposeAsync().ConfigureAwait(false);
                if (_refusal is not null)
                {
                    throw _refusal;
                }

                throw;
            }
        }

        private static ValidityPeriod? PeriodWithout(DateTimeOffset now, X509Certificate2? certificate) =>
            certificate is not null && ValidityPeriod.Of(certificate) is var period && !period.Contains(now) ? period : null;
    }
}
