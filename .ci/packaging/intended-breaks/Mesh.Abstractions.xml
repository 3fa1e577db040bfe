<?xml version="1.0" encoding="utf-8"?>
<!-- https://learn.microsoft.com/dotnet/fundamentals/package-validation/diagnostic-ids -->
<Suppressions xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xmlns:xsd="http://www.w3.org/2001/XMLSchema">
  <Suppression>
    <DiagnosticId>CP0017</DiagnosticId>
    <Target>M:Mesh.IMesh.Listen``1(System.String,Mesh.TopicListenOptions,System.Threading.CancellationToken)$2</Target>
    <Left>lib/net11.0/Mesh.Abstractions.dll</Left>
    <Right>lib/net11.0/Mesh.Abstractions.dll</Right>
    <IsBaselineSuppression>true</IsBaselineSuppression>
  </Suppression>
  <Suppression>
    <DiagnosticId>CP0017</DiagnosticId>
    <Target>M:Mesh.IMesh.Listen``1(System.String,System.Threading.CancellationToken)$1</Target>
    <Left>lib/net11.0/Mesh.Abstractions.dll</Left>
    <Right>lib/net11.0/Mesh.Abstractions.dll</Right>
    <IsBaselineSuppression>true</IsBaselineSuppression>
  </Suppression>
  <Suppression>
    <DiagnosticId>CP0017</DiagnosticId>
    <Target>M:Mesh.IMesh.ListenAfter``1(System.String,System.Int64,System.Threading.CancellationToken)$2</Target>
    <Left>lib/net11.0/Mesh.Abstractions.dll</Left>
    <Right>lib/net11.0/Mesh.Abstractions.dll</Right>
    <IsBaselineSuppression>true</IsBaselineSuppression>
  </Suppression>
</Suppressions>