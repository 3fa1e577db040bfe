using System.Net;

namespace Mesh.Faults.Traffic;

/// <summary>A node's gateway, as a load balancer sees it.</summary>
internal sealed class Gateway(Uri address)
{
    private volatile bool _isReady = true;

    internal Uri Address { get; } = address;

    /// <summary>Host and port, as in histories.</summary>
    internal string Name => Address.Authority;

    /// <summary>Whether it reported that it accepts requests when it was last asked.</summary>
    internal bool IsReady => _isReady;

    /// <summary>Asks whether it is ready, and waits until the token is cancelled at most.</summary>
    internal async Task AskAsync(HttpClient http, CancellationToken patience)
    {
        try
        {
            using var answer = await http.GetAsync(new Uri(Address, "/health/ready"), patience).ConfigureAwait(false);
            _isReady = answer.StatusCode == HttpStatusCode.OK;
        }
        catch (Exception fault) when (HttpFaults.IsUnanswered(fault))
        {
            _isReady = false;
        }
    }
}
