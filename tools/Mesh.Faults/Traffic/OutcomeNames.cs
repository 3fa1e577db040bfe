namespace Mesh.Faults.Traffic;

/// <summary>The outcomes of a request: those that the gateway reports, and three that only a caller can see.</summary>
internal static class OutcomeNames
{
    internal const string Replied = "replied";
    internal const string Refused = "refused";
    internal const string HandlerFailed = "handler-failed";
    internal const string Rejected = "rejected";
    internal const string Unreachable = "unreachable";
    internal const string Unknown = "unknown";

    /// <summary>Every gateway refused the connection: the request was certainly not sent.</summary>
    internal const string Unsent = "unsent";

    /// <summary>The connection to the gateway broke. The request may have run.</summary>
    internal const string GatewayLost = "gateway-lost";

    /// <summary>The gateway did not answer until long after the deadline.</summary>
    internal const string None = "none";

    /// <summary>Whether the outcome means that the request ran.</summary>
    internal static bool MeansItRan(string outcome) => outcome is Replied or Refused or HandlerFailed;

    /// <summary>Whether the outcome means that the request did not run and never will.</summary>
    internal static bool MeansItNeverRan(string outcome) => outcome is Rejected or Unreachable or Unsent;
}
