using System.Collections.Immutable;
using System.Globalization;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json;
using Mesh.Identity;
using Spectre.Console;

namespace Mesh.Pbm.Certs;

/// <summary>Runs the commands of <c>pbm certs</c>, and prints the next steps.</summary>
internal sealed class CertsActions(Terminal terminal, TimeProvider clock)
{
    private DateTimeOffset Now => clock.GetUtcNow();

    public int Init(CertificateFolder folder, int days)
    {
        folder.Init(Now, TimeSpan.FromDays(days));
        Say(
            $"Created a certificate authority in {folder.Directory}. Keep ca.key secret. "
            + "A node needs only ca.pem and its own certificate and key.");
        Say($"Next: pbm certs node NAME -d {folder.Directory}");
        return ExitCode.Done;
    }

    public int Node(
        CertificateSupply supply, string[] names, ImmutableArray<string> roles, ImmutableArray<string> hosts, int days)
    {
        foreach (var name in names)
        {
            var (subject, subjectHosts) = supply.Complete(name, roles, hosts);
            var (files, until, isNew) = supply.Issue(subject, subjectHosts, Now, TimeSpan.FromDays(days));
            Say(isNew
                ? $"Issued {files.Certificate} and {Path.GetFileName(files.Key)} for {subject}, valid until {Day(until)}"
                : $"Kept {files.Certificate} for {subject}, which is valid until {Day(until)}");
        }

        return ExitCode.Done;
    }

    public int Rotate(CertificateFolder folder, bool finish, int days)
    {
        if (finish)
        {
            folder.Finish(Now);
            Say("ca.pem now contains only the newest authority. Copy it to all nodes. The nodes then trust no other authority.");
            return ExitCode.Done;
        }

        folder.Rotate(Now, TimeSpan.FromDays(days));
        Say("ca.pem now contains the new and the old authority. Complete each of these steps on all nodes before you start the next:");
        Say("  1. Copy ca.pem to all nodes. Running nodes reload it within mesh.tls.reload, or immediately on SIGHUP.");
        Say($"  2. Reissue and distribute all certificates: pbm certs node NAME... -d {folder.Directory}");
        Say("     The data plane and the control plane use the new certificates without a restart.");
        Say($"  3. Run pbm certs rotate --finish -d {folder.Directory}, and copy ca.pem to all nodes again.");
        return ExitCode.Done;
    }

    public int Show(CertificateFolder folder, bool json)
    {
        var authorities = folder.Trusted();
        var rows = authorities.Select(one => Row(TlsFiles.AuthoritiesName, one, "authority", null))
            .Concat(folder.Certificates().Select(one => Row(
                Path.GetFileName(one.File), one.Certificate, $"{CertificateSubject.Of(one.Certificate)}", PeerCheck.ChainFaultOf(one.Certificate, authorities, Now))))
            .ToArray();
        if (json)
        {
            foreach (var row in rows)
            {
                terminal.WriteRaw(JsonSerializer.Serialize(
                    new { file = row.File, @for = row.For, until = row.Until, state = row.State }), ends: true);
            }

            return ExitCode.Done;
        }

        var table = new Table().Border(TableBorder.None).AddColumns("FILE", "FOR", "UNTIL", "STATE");
        foreach (var row in rows)
        {
            table.AddRow(Markup.Escape(row.File), Markup.Escape(row.For), Day(row.Until), Markup.Escape(row.State));
        }

        terminal.Write(table);
        return ExitCode.Done;
    }

    private (string File, string For, DateTimeOffset Until, string State) Row(string file, X509Certificate2 one, string whom, string? fault)
    {
        DateTimeOffset until = one.NotAfter;
        var left = (int)(until - Now).TotalDays;
        return (file, whom, until, fault ?? (until < Now ? "expired" : string.Create(CultureInfo.InvariantCulture,
            $"valid, {left} days left")));
    }

    private static string Day(DateTimeOffset time) => time.UtcDateTime.ToString("yyyy-MM-dd", CultureInfo.InvariantCulture);

    private void Say(string line) => terminal.WriteLine([new(line)]);
}
