using Mesh.Identity;

namespace Mesh.Faults.Processes;

/// <summary>
/// A scenario's own certificate authority, with certificates for the nodes, for an operator with a token, and for one that is no
/// member.
/// </summary>
internal sealed class ClusterCertificates
{
    /// <summary>Has a node's certificate, but is not a member of the cluster.</summary>
    internal const string Stranger = "stranger";

    /// <summary>May use pbm.</summary>
    internal const string Operator = "operator";

    private static readonly TimeSpan Lifetime = TimeSpan.FromDays(2);

    private readonly string _folder;
    private readonly CertificateFolder _files;
    private readonly Dictionary<string, TlsIdentity> _identities = [];

    private ClusterCertificates(string folder) => (_folder, _files) = (folder, new CertificateFolder(folder));

    /// <summary>Creates the certificates, valid for two days or as long as is said.</summary>
    internal static ClusterCertificates Make(string folder, IEnumerable<string> nodes, TimeSpan? lifetime = null)
    {
        var lasts = lifetime ?? Lifetime;
        var made = new ClusterCertificates(folder);
        made._files.Init(TimeProvider.System.GetUtcNow(), lasts);
        foreach (var name in nodes.Append(Stranger))
        {
            made.IssueNode(name, lasts);
        }

        made.Issue(new(Operator, [Roles.Operator]), lasts);
        made.Tokens.Make(Operator, [new AccessScope(AccessScope.Operator)]);
        return made;
    }

    /// <summary>The file with the operator's token.</summary>
    internal string TokenFile => Tokens.TokenFile(Operator);

    /// <summary>The operator's token.</summary>
    internal string Token => File.ReadAllText(TokenFile).Trim();

    private TokenFolder Tokens => new(_folder);

    /// <summary>The certificate file of this name.</summary>
    internal string FileOf(string name) => TlsFiles.In(_folder, name).Certificate;

    internal TlsIdentity IdentityOf(string name) => _identities[name];

    /// <summary>Adds the certificates to a setup, and makes pbm reachable from other machines.</summary>
    internal NodeSetup Apply(NodeSetup setup) => setup with
    {
        Variables = setup.Variables.SetItem("MESH_TLS_DIRECTORY", _folder),
        Arguments = [.. setup.Arguments, "--config", Tokens.SettingsFile(Operator)],
        HasPbmOutside = true,
    };

    /// <summary>Issues a node's certificate, which replaces its current one.</summary>
    /// <returns>When it expires.</returns>
    internal DateTimeOffset IssueNode(string name, TimeSpan lifetime) => Issue(new(name, [Roles.Node]), lifetime);

    private DateTimeOffset Issue(CertificateSubject subject, TimeSpan lifetime)
    {
        var (files, until) = _files.Issue(subject, [], TimeProvider.System.GetUtcNow(), lifetime);
        var (material, fault) = TlsMaterial.Read(files);
        _identities[subject.Name] = new TlsIdentity(files, material ?? throw new InvalidOperationException(fault), TimeProvider.System);
        return until;
    }
}
