using System.Collections.Immutable;
using Mesh.Administration;
using Mesh.Gateway.Access;
using Mesh.Identity;

namespace Mesh.Gateway.Events;

/// <summary>Whether the client of a stream still has its scope: tokens can be revoked, and JWTs expire.</summary>
internal sealed class StreamPermit
{
    private readonly GatewayAccess _access;
    private readonly TokenStore _tokens;
    private readonly TimeProvider _clock;
    private readonly ImmutableArray<byte> _token;
    private readonly DateTimeOffset? _until;
    private readonly HostAuthentication? _host;
    private readonly AccessScope _scope;

    internal StreamPermit(HttpContext context, AccessScope scope)
    {
        var (provider, identity) = (context.RequestServices, CallerIdentity.Of(context));
        _access = provider.GetRequiredService<GatewayAccess>();
        _tokens = provider.GetRequiredService<TokenStore>();
        _clock = provider.GetRequiredService<TimeProvider>();
        _token = identity?.Token is { } token ? TokenStore.HashOf(token) : [];
        _until = identity?.Until;
        _host = context.Features.Get<HostAuthentication>();
        _scope = scope;
    }

    /// <summary>Whether the client still has permission.</summary>
    internal bool Holds => (_host is null || _clock.GetUtcNow() < _host.Expires) && HasGatewayAccess;

    private bool HasGatewayAccess => _access.IsOpen
        || (_until is { } until ? _clock.GetUtcNow() < until : !_token.IsEmpty && HasScope(_tokens.FindHash(_token.AsSpan())));

    private bool HasScope(Caller? caller) => caller?.Scopes.Allows(_scope) == true;
}
