using System.Collections.Immutable;
using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh;

/// <summary>Configures a client. <c>AddMeshClient</c> passes an instance to your configuration callback.</summary>
public sealed class MeshClientBuilder
{
    internal MeshClientBuilder()
    {
    }

    internal ImmutableArray<Uri> Gateways { get; private set; } = [];

    internal Func<IServiceProvider, CancellationToken, ValueTask<string>>? GetToken { get; private set; }

    internal TimeSpan Timeout { get; private set; } = TimeSpan.FromSeconds(30);

    internal Action<JsonSerializerOptions>? JsonConfiguration { get; private set; }

    internal List<Type> Filters { get; } = [];

    /// <summary>Adds gateways. The client spreads its calls over them, and uses the next one when a gateway fails.</summary>
    /// <param name="urls">
    /// The base URLs, including the prefix of <c>MapMesh</c> or <c>MapMeshServices</c>, such as <c>https://a.example/mesh</c>. One URL of a
    /// load balancer is enough.
    /// </param>
    /// <exception cref="ArgumentException">A URL is not an absolute HTTP or HTTPS URL, or has a query or a user name.</exception>
    public MeshClientBuilder UseGateways(params string[] urls)
    {
        ArgumentNullException.ThrowIfNull(urls);
        Gateways = Gateways.AddRange(urls.Select(ParseGateway));
        return this;
    }

    /// <summary>Sends a bearer token with each request.</summary>
    /// <param name="token">A Mesh token or a JWT, without the word <c>Bearer</c>.</param>
    public MeshClientBuilder UseToken(string token)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(token);
        GetToken = (_, _) => new(token);
        return this;
    }

    /// <summary>Sends a bearer token that can change, such as a JWT that is renewed.</summary>
    /// <param name="getToken">
    /// Returns the current token, or an empty string to send none. The client calls it before each HTTP request, with the services of a new
    /// scope. Cache tokens in a singleton.
    /// </param>
    public MeshClientBuilder UseToken(Func<IServiceProvider, CancellationToken, ValueTask<string>> getToken)
    {
        ArgumentNullException.ThrowIfNull(getToken);
        GetToken = async (provider, cancellationToken) =>
        {
            var scope = provider.CreateAsyncScope();
            await using (scope.ConfigureAwait(false))
            {
                return await getToken(scope.ServiceProvider, cancellationToken).ConfigureAwait(false);
            }
        };
        return this;
    }

    /// <summary>Sets how long a call without its own deadline can take, including all retries. The default is 30 seconds.</summary>
    /// <param name="timeout">The time: more than zero, and at most four minutes, because a cluster keeps replies for five minutes.</param>
    public MeshClientBuilder UseTimeout(TimeSpan timeout)
    {
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(timeout, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(timeout, TimeSpan.FromMinutes(4));
        Timeout = timeout;
        return this;
    }

    /// <summary>Configures the JSON options for arguments, results and events. They must match the options of the cluster.</summary>
    /// <param name="configure">The delegate that the cluster's nodes pass to <c>ConfigureJson</c>.</param>
    public MeshClientBuilder ConfigureJson(Action<JsonSerializerOptions> configure)
    {
        ArgumentNullException.ThrowIfNull(configure);
        JsonConfiguration += configure;
        return this;
    }

    /// <summary>Adds a filter for the client's calls and streams. The filter runs once for each call, outside the client's retries.</summary>
    /// <typeparam name="TFilter">The filter. The client creates one instance, whose constructor can take singleton services.</typeparam>
    public MeshClientBuilder AddOutgoingFilter<TFilter>()
        where TFilter : class, IMeshFilter
    {
        Filters.Add(typeof(TFilter));
        return this;
    }

    private static Uri ParseGateway(string url)
    {
        // Service discovery uses schemes such as https+http.
        var isValid = Uri.TryCreate($"{url?.Trim().TrimEnd('/')}/", UriKind.Absolute, out var uri)
            && uri.Scheme.Split('+').All(scheme => scheme is "http" or "https")
            && uri is { Query: "", Fragment: "", UserInfo: "" };
        return isValid
            ? uri!
            : throw new ArgumentException(
                $"The gateway URL \"{url}\" is invalid. It must be an HTTP or HTTPS URL without a query or a user name, such as "
                + "https://a.example/mesh.",
                nameof(url));
    }
}
