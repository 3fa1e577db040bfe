using System.Globalization;
using Mesh.Identity;
using Mesh.Primitives;
using Mesh.Transport;

namespace Mesh.Administration;

/// <summary>Describes a dispute to the operator: who is at fault, and what to do.</summary>
internal static class DisputeText
{
    public static string Of(DisputeFault fault, CertificateDispute dispute, string peer, ValidityPeriod own, DisputeEvidence evidence) => fault switch
    {
        DisputeFault.OwnCertificate =>
            $"this node's certificate {Ended(own, evidence.Median)}, and {peer} refuses it. Issue a new certificate with pbm certs node.",
        DisputeFault.OwnClock =>
            $"this node's clock shows {Text(evidence.Now)}, but the clocks of most nodes show {Text(evidence.Median)}, "
            + $"which is {Difference(evidence)}. This node therefore refuses the valid certificate of {peer}. "
            + "Correct this machine's clock.",
        DisputeFault.PeersCertificate =>
            $"{dispute.Fault}. This node refuses the certificate, and {peer} must leave the cluster. "
            + $"Issue a new certificate with pbm certs node {peer}.",
        _ when dispute.Fault is not null =>
            $"{dispute.Fault}. This node refuses the certificate, but other nodes accept it. "
            + "Check that all nodes have the same time and trust the same certificate authorities.",
        _ =>
            $"{peer} refuses this node's certificate, but other nodes accept it. "
            + "Check that all nodes have the same time and trust the same certificate authorities.",
    };

    private static string Ended(ValidityPeriod period, DateTimeOffset now) =>
        now < period.From ? $"is not valid before {Text(period.From)}" : $"expired on {Text(period.Until)}";

    private static string Difference(DisputeEvidence evidence)
    {
        var difference = evidence.Median - evidence.Now;
        var shown = TimeSpan.FromSeconds(Math.Round(difference.Duration().TotalSeconds));
        shown = shown.TotalMinutes < 2 ? shown : TimeSpan.FromMinutes(Math.Round(shown.TotalMinutes));
        return $"{Quantity.Show(shown)} {(difference > TimeSpan.Zero ? "later" : "earlier")}";
    }

    private static string Text(DateTimeOffset time) => time.ToUniversalTime().ToString("u", CultureInfo.InvariantCulture);
}
