using System.Collections.Immutable;
using System.Net.Sockets;
using DnsClient;
using DnsClient.Protocol;

namespace Mesh.Upstreams;

/// <summary>
/// Queries DNS servers for addresses (A and AAAA records) and for services (SRV records). Caches nothing: callers observe the TTL.
/// </summary>
internal sealed class NameResolver(HttpOptions options)
{
    private static readonly TimeSpan QueryTimeout = TimeSpan.FromSeconds(2);

    // Created on first use, because it fails on a machine without DNS servers.
    private readonly Lazy<LookupClient> _client = new(() => ClientOf(options), LazyThreadSafetyMode.PublicationOnly);

    /// <summary>Queries the records of a name. The answer also reports what could not be resolved.</summary>
    public async Task<DnsAnswer> ResolveAsync(DnsName name)
    {
        if (name.Port is { } port)
        {
            var found = await AddressesAsync(name.Host).ConfigureAwait(false);
            return found.AnswerOf(address => new ResolvedServer(address.Address, port, 1, name.Host), name.Host);
        }

        return await ServiceAsync(name.Host).ConfigureAwait(false);
    }

    private async Task<DnsAnswer> ServiceAsync(string host)
    {
        var reply = await AskAsync(host, QueryType.SRV).ConfigureAwait(false);
        var services = reply.Records
            .OfType<SrvRecord>()
            .Where(service => DnsName.IsHost(TargetOf(service)) && service.Port > 0)
            .OrderBy(service => service.Priority)
            .ThenBy(service => service.Target.Value, StringComparer.Ordinal)
            .ThenBy(service => service.Port)
            .Take(DnsAnswer.MaxServers)
            .ToArray();
        if (services.Length == 0)
        {
            return DnsAnswer.Failed(reply.Fault ?? "no SRV record points to a server");
        }

        var targets = services.Select(TargetOf).Distinct().ToArray();
        var found = await Task.WhenAll(targets.Select(target => AddressesAsync(target, reply))).ConfigureAwait(false);
        var answers = services
            .GroupBy(service => service.Priority)
            .SelectMany((peers, priority) => peers.Zip(
                ServiceWeights.Of([.. peers.Select(service => (int)service.Weight)]), // which compare servers of one priority
                (service, weight) => found[Array.IndexOf(targets, TargetOf(service))].AnswerOf(
                    address => new ResolvedServer(address.Address, service.Port, weight, TargetOf(service)) { Priority = priority },
                    TargetOf(service))))
            .ToArray();
        var faults = answers.Select(answer => answer.Fault).OfType<string>().Distinct().Take(3).ToArray();
        return new(
            [.. answers.SelectMany(answer => answer.Servers)],
            answers.Where(answer => !answer.Servers.IsEmpty).Select(answer => answer.TimeToLive).Append(reply.TimeToLive).Min(),
            [.. answers.SelectMany(answer => answer.Gaps).Distinct()],
            faults.Length == 0 ? null : string.Join("; ", faults));
    }

    private static string TargetOf(SrvRecord service) => service.Target.Value.TrimEnd('.').ToLowerInvariant();

    /// <summary>Returns the addresses of a service's target, from the additional records of the reply or from a query.</summary>
    private async Task<Addresses> AddressesAsync(string host, Reply service)
    {
        var added = service.Additional
            .OfType<AddressRecord>()
            .Where(record => string.Equals(record.DomainName.Value.TrimEnd('.'), host, StringComparison.OrdinalIgnoreCase))
            .ToArray();
        return added.Length > 0
            ? new Addresses([.. added], TimeToLiveOf(added), [], null)
            : await AddressesAsync(host).ConfigureAwait(false);
    }

    private async Task<Addresses> AddressesAsync(string host)
    {
        var asked = new[] { (Type: QueryType.A, AddressFamily.InterNetwork), (Type: QueryType.AAAA, AddressFamily.InterNetworkV6) };
        var replies = await Task.WhenAll(asked.Select(one => AskAsync(host, one.Type))).ConfigureAwait(false);
        ImmutableArray<AddressRecord> records = [.. replies.SelectMany(reply => reply.Records).OfType<AddressRecord>()];
        var faults = replies.Select(reply => reply.Fault).OfType<string>().ToArray();
        return new(
            records,
            replies.Where(reply => reply.Records.Length > 0).Select(reply => reply.TimeToLive).DefaultIfEmpty().Min(),
            [.. asked.Zip(replies).Where(pair => pair.Second.Fault is not null).Select(pair => pair.First.Item2)],
            faults.Length > 0 ? string.Join("; ", faults) : records.IsEmpty ? $"{host} has no A or AAAA record" : null);
    }

    /// <summary>Sends one query. A record that does not exist is an answer; a query without an answer is a fault.</summary>
    private async Task<Reply> AskAsync(string host, QueryType type)
    {
        try
        {
            var response = await _client.Value.QueryAsync(host, type).ConfigureAwait(false);
            return response.HasError && response.Header.ResponseCode != DnsHeaderResponseCode.NotExistentDomain
                ? Reply.Failed($"{type} of {host}: {response.ErrorMessage}")
                : new Reply([.. response.Answers], [.. response.Additionals], TimeToLiveOf(response.Answers), null);
        }
        catch (DnsResponseException fault)
        {
            // The exception's message contains the number of the query, which would make each fault look like a new one.
            return Reply.Failed($"{type} of {host}: {(fault.Code == DnsResponseCode.ConnectionTimeout ? "no answer" : fault.DnsError)}");
        }
        catch (Exception fault) when (fault is SocketException or IOException or OperationCanceledException
            or InvalidOperationException or ArgumentException)
        {
            return Reply.Failed($"{type} of {host}: {fault.Message.TrimEnd('.')}");
        }
    }

    private static TimeSpan TimeToLiveOf(IEnumerable<DnsResourceRecord> records) =>
        TimeSpan.FromSeconds(records.Select(record => record.InitialTimeToLive).DefaultIfEmpty().Min());

    private static LookupClient ClientOf(HttpOptions options)
    {
        var settings = options.DnsServers.IsEmpty
            ? new LookupClientOptions()
            : new LookupClientOptions([.. options.DnsServers.Select(server => new NameServer(server))]);
        settings.UseCache = false;
        settings.UseRandomNameServer = false; // the first that answers, in their own order, as the system's resolver does
        settings.Timeout = QueryTimeout;
        settings.Retries = 1;
        settings.ThrowDnsErrors = false;
        return new LookupClient(settings);
    }

    /// <summary>The reply to one query.</summary>
    private sealed record Reply(
        ImmutableArray<DnsResourceRecord> Records, ImmutableArray<DnsResourceRecord> Additional, TimeSpan TimeToLive, string? Fault)
    {
        public static Reply Failed(string fault) => new([], [], TimeSpan.Zero, fault);
    }

    /// <summary>The addresses of a name.</summary>
    private sealed record Addresses(
        ImmutableArray<AddressRecord> Records, TimeSpan TimeToLive, ImmutableArray<AddressFamily> Gaps, string? Fault)
    {
        public DnsAnswer AnswerOf(Func<AddressRecord, ResolvedServer> serverOf, string host) => new(
            [.. Records.Select(serverOf)], TimeToLive, [.. Gaps.Select(family => new UnansweredQuery(host, family))], Fault);
    }
}
